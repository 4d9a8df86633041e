import t from 'tap'
import { openService, sessionTimeoutMs } from './support/service.ts'

t.test('members are the live instances, with their info', async (t) => {
  await using service = await openService()
  const one = await service.join({ zone: 'a' })
  const steps = one.members.changes()[Symbol.asyncIterator]()
  t.match(await steps.next(), { value: { added: [{ info: { zone: 'a' } }], removed: [] } })
  const two = await service.join({ zone: 'b' })
  t.match(await steps.next(), { value: { added: [{ info: { zone: 'b' } }], removed: [], changed: [] } })
  await two.describe({ zone: 'c' })
  t.match(await steps.next(), { value: { added: [], changed: [{ info: { zone: 'c' } }] } })
  t.same(
    [...one.members].map(({ info }) => info),
    [{ zone: 'a' }, { zone: 'c' }],
  )
  await two.close()
  t.match(await steps.next(), { value: { added: [], removed: [{ info: { zone: 'c' } }] } })
  t.equal(one.members.size, 1)
})

t.test('an instance that is dead is gone after a session', async (t) => {
  await using service = await openService()
  const [one, two] = [await service.join(), await service.join()]
  two.isCutOff = true
  await service.clock.advance(sessionTimeoutMs + 1_000)
  t.equal(one.members.size, 1)
})

t.test('an instance that was cut off for too long comes back under a new session', async (t) => {
  await using service = await openService()
  const [one, two] = [await service.join(), await service.join({ name: 'two' })]
  const [, before] = [...one.members]
  two.isCutOff = true
  await service.clock.advance(2 * sessionTimeoutMs)
  two.isCutOff = false
  await service.clock.advance(sessionTimeoutMs)
  const [, after] = [...one.members]
  t.match(after, { info: { name: 'two' }, instance: before?.instance })
  t.not(after?.id, before?.id)
})
