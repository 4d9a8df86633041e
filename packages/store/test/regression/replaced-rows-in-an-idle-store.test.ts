import { setImmediate } from 'node:timers/promises'
import t from 'tap'
import { processHeap } from '../../src/api/open/process-heap.ts'
import { clientSite } from '../support/client-site.ts'

t.test('an idle store releases the rows that were replaced', async (t) => {
  const { clock, open, write } = clientSite(t)
  const node = await clock.settle(open(1, { voters: [1] }))
  await clock.settle(node.execute.generate({ count: 3, bytes: 10 }))
  const replaced = new WeakRef(node.image.notes.get(1))
  await write(1, 0, 3)
  // The node also keeps the states of its last 64 KiB of records.
  for (const _ of [1, 2]) await clock.settle(node.execute.say({ bytes: 100_000 }))
  // The engine keeps the last image that it has returned.
  t.equal(node.image.notes.size, 3)
  const isKept = async (): Promise<boolean> => {
    await setImmediate()
    processHeap()!.collect('all')
    return replaced.deref() !== undefined
  }
  await clock.advance(3_000)
  t.ok(await isKept(), 'a client that moves here may still need it')
  await clock.advance(4_000)
  t.notOk(await isKept())
})
