import t from 'tap'
import type { Any } from '../../../src/schema/definition/any.ts'
import { deposits } from '../../support/consuming.ts'
import { byOffset, openVirtual } from '../../support/virtual-consuming.ts'

const fail = () => Promise.reject(new Error('no'))

for (const options of [{ key: byOffset }, { dueAt: () => 0 }])
  for (const [before, after] of [
    [10, 3],
    [60, 2],
  ] as const)
    t.test(
      `${before} bad events do not delay the first retry of a good one, with [${Object.keys(options).join()}]`,
      async (t) => {
        const { store, run, write, clock, until } = await openVirtual(t)
        const times: number[] = []
        const handler = ({ data }: Any) => (data.account === 'bad' || times.push(clock.now()) === 1) && fail()
        await run(store.consume('mail', deposits, handler, { ...options, onFailure: 'park' }))
        await write(before, 'bad')
        await clock.advance(10_000)
        await write()
        if (after > 0) await write(after, 'bad')
        await until(() => times.length === 2)
        t.ok(times[1]! - times[0]! <= 300, `after ${times[1]! - times[0]!} ms`)
      },
    )

t.test('first retries do not make an outage park events faster', async (t) => {
  const { store, run, write, clock, info } = await openVirtual(t)
  await write(30)
  const options = { key: byOffset, retries: 2, backoffMs: 1_000, onFailure: 'park' }
  await run(store.consume('mail', deposits, fail, options))
  for (let step = 0; step < 100; step++) await clock.advance(100)
  const { length } = (await info()).parked
  t.ok(length > 0 && length <= 10, `${length} are parked`)
})
