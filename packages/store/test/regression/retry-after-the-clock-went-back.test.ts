import t from 'tap'
import { deposits } from '../support/consuming.ts'
import { openVirtual } from '../support/virtual-consuming.ts'
import { inside } from '../support/inside.ts'

for (const failures of [1, 2])
  t.test(
    `a retry after ${failures} failures is not repeated when the leader's clock goes back`,
    async (t) => {
      const { store, clock, run, write, until, info } = await openVirtual(t)
      await write()
      let calls = 0
      const handle = () => {
        if (++calls === failures)
          clock.setTimer(150, () => (inside(store).parts.clock.wallTime = () => clock.wallTime() - 50))
        if (calls <= failures) throw new Error('not yet')
      }
      await run(store.consume('export', deposits, handle, { dueAt: () => 0, backoffMs: 400 }))
      await until(async () => calls > failures && (await info()).pending === 0)
      t.equal(calls, failures + 1)
    },
  )
