import t from 'tap'
import type { Any } from '../../../src/schema/definition/any.ts'
import { deposits } from '../../support/consuming.ts'
import { byOffset, openVirtual } from '../../support/virtual-consuming.ts'

const limits = { stallMs: 1_200, leaseMs: 200, backoffMs: 2 }

for (const options of [{}, { key: byOffset }, { dueAt: () => 0 }, { batch: 10 }])
  for (const workMs of [1_400, 6_100])
    t.test(
      `a call of ${workMs} ms that has read its signal is repeated once, with [${Object.keys(options).join()}]`,
      async (t) => {
        const { store, run, write, wait, until, info } = await openVirtual(t)
        await write()
        let calls = 0
        const upload = async (_: Any, { signal }: Any) => {
          signal.throwIfAborted()
          calls += 1
          await wait(workMs)
        }
        await run(store.consume('export', deposits, upload, { ...limits, ...options }))
        await until(async () => calls > 2 || (await info()).position === 1, 500, 30_000)
        t.equal(calls, 2)
      },
    )

t.test('a call that hangs until its signal aborts gets no more time', async (t) => {
  const { store, run, write, until, info } = await openVirtual(t)
  await write()
  const hang = (_: Any, { signal }: Any) =>
    new Promise((resolve) => signal.addEventListener('abort', resolve))
  await run(store.consume('export', deposits, hang, { ...limits, retries: 4, onFailure: 'park' }))
  t.ok((await until(async () => (await info()).parked.length === 1, 500)) <= 7_000)
})
