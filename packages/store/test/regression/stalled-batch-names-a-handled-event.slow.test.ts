import t from 'tap'
import type { Any } from '../../src/schema/definition/any.ts'
import { deposits } from '../support/consuming.ts'
import { never, openVirtual } from '../support/virtual-consuming.ts'

const limits = { stallMs: 4_000, leaseMs: 2_000 }

t.test('a stalled batch is reported at its first event that no other holder has handled', async (t) => {
  const { store, start, run, write, until, info, clock } = await openVirtual(t)
  const other = await start()
  const hung = await write(2)
  const last = await write()
  await run(store.barrier())
  const batches: number[][] = []
  const hang = (events: Any[]): Promise<never> => {
    batches.push(events.map(({ offset }) => offset))
    return never()
  }
  await run(store.consume('export', deposits, hang, { ...limits, batch: 10, retries: 100 }))
  await until(() => batches.length > 0)

  // The other process takes over after the stall, handles the first event, and leaves the name to the first process again.
  const handleFirst = ({ offset }: Any): void => {
    if (offset === hung) throw new Error('the service is down')
  }
  const successor: Any = await run(other.store.consume('export', deposits, handleFirst, limits))
  await until(async () => (await info()).position === hung - 1)
  await run(successor.close())
  await clock.advance(20_000)

  t.same(batches, [[hung - 1, hung, last]], 'the first process still waits for its batch')
  // A failure at the handled event would end the problem of the hung one.
  t.match((await info()).failure, { offset: hung, isBatch: true })
})
