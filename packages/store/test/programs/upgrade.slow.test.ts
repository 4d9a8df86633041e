// Virtual time.
import { errorCode } from '@quorate/base'
import t from 'tap'
import { z } from 'zod'
import { command, event, incompatibilities, outline, table } from '../../src/index.ts'
import { openAt, threePlaces } from './everywhere.ts'

function lastRelease() {
  const flags = table(1, { name: z.string(), on: z.boolean() }, { key: 'name' })
  const set = command({ flags }, flags.fields, (tx, flag) => tx.flags.set(flag))
  const toggle = command({ flags }, { name: z.string() }, (tx, { name }) => {
    tx.flags.patch(name, { on: !tx.flags.get(name)?.on })
  })
  return { flags, set, toggle }
}

/** A field more, an event more, and `toggle` decides differently. */
function nextRelease() {
  const fields = { name: z.string(), on: z.boolean(), owner: z.string().default('nobody') }
  const flags = table(1, fields, { key: 'name' })
  const Toggled = event(2, { name: z.string() }).changes({ flags }, (tx, { name }) => {
    tx.flags.patch(name, { on: !tx.flags.get(name)?.on })
  })
  const set = command({ flags }, flags.fields, (tx, flag) => tx.flags.set(flag))
  const toggle = command({ Toggled }, { name: z.string() }, (tx, { name }) => tx.Toggled({ name }))
  return { flags, Toggled, set, toggle }
}

t.test('three nodes are upgraded one after the other while they work', async (t) => {
  t.same(incompatibilities(outline(lastRelease()), nextRelease()), [])
  const [older, newer] = [lastRelease(), nextRelease()]
  const places = await threePlaces(t)
  const [one, two, three] = await Promise.all([
    openAt(places, 1, older),
    openAt(places, 2, older),
    openAt(places, 3, older),
  ])
  await one.execute.set({ name: 'dark', on: false })
  await one.members.transferLeadership(3)

  await one.close()
  const newOne = await openAt(places, 1, newer)
  await newOne.barrier()
  t.same(newOne.image.flags.get('dark'), { name: 'dark', on: false, owner: 'nobody' }, 'an old row')
  await newOne.execute.toggle({ name: 'dark' })
  t.equal(newOne.image.flags.get('dark')?.on, true, 'the old program decided')
  await t.rejects(newOne.execute.set({ name: 'beta', on: true, owner: 'ann' }), {
    code: 'STORE_UPGRADE_PENDING',
  })

  await two.close()
  const newTwo = await openAt(places, 2, newer)
  await three.close()
  const newThree = await openAt(places, 3, newer)
  // Each says by itself which program it runs, as soon as it has caught up.
  for (let isPending = true; isPending;) {
    isPending = await newThree.execute.toggle({ name: 'dark' }).then(
      () => false,
      (error: unknown) => errorCode(error) === 'STORE_UPGRADE_PENDING',
    )
  }
  await newTwo.execute.set({ name: 'beta', on: true, owner: 'ann' })
  const upgraded = [newOne, newTwo, newThree]
  for (const node of upgraded) {
    await node.barrier()
    t.same(
      [...node.image.flags],
      [
        { name: 'beta', on: true, owner: 'ann' },
        { name: 'dark', on: false, owner: 'nobody' },
      ],
    )
  }
  for (const node of upgraded) await node.close()
})
