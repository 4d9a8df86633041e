/** One step of the archive benchmark: `node archiving.ts STEP DIRECTORY EVENTS`. It prints the microseconds of CPU that the step has taken. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { directoryBucket, restoreStore, type Store } from '@quorate/store'
import { callsOf, definition, openOrders } from './on-quorate.ts'
import { appendOf, idOf, ownCpu } from './workload.ts'

const [step, directory, events] = [process.argv[2]!, process.argv[3]!, Number(process.argv[4])]
const path = join(directory, 'store')
const archive = { bucket: directoryBucket(join(directory, 'bucket')), key: new Uint8Array(32).fill(7) }
const [callers, sliceEvents] = [64, 5_000]

type Orders = Awaited<ReturnType<typeof openOrders>>

/** Making the events is left out of the time. */
async function append(store: Orders, count: number): Promise<number> {
  const calls = callsOf(() => store)
  let cpu = 0
  for (let done = 0; done < count; done += sliceEvents) {
    const { offset } = store
    const appends = Array.from({ length: sliceEvents }, (_, index) =>
      appendOf(idOf('order', offset + index), (offset + index) % 10_000, offset),
    ).values()
    const before = ownCpu()
    await Promise.all(
      Array.from({ length: callers }, async () => {
        for (const each of appends) await calls.append(each)
      }),
    )
    cpu += ownCpu() - before
  }
  const before = ownCpu()
  await archived(store)
  return cpu + ownCpu() - before
}

async function archived(store: Pick<Store<never>, 'status' | 'offset'>): Promise<void> {
  while (((await store.status()).archive?.offset ?? Infinity) < store.offset) await setTimeout(200)
}

const steps: Record<string, () => Promise<number>> = {
  async append() {
    await using store = await openOrders({ path })
    await append(store, sliceEvents)
    return await append(store, events)
  },
  async 'append with an archive'() {
    await using store = await openOrders({ path, archive })
    await append(store, sliceEvents)
    return await append(store, events)
  },
  /** It follows `append`, and leaves a base and as many events in chunks. */
  async base() {
    await using store = await openOrders({ path, archive })
    const before = ownCpu()
    await archived(store)
    const cpu = ownCpu() - before
    await append(store, events)
    return cpu
  },
  async restore() {
    const before = ownCpu()
    await using store = await restoreStore(definition, archive, { path: join(directory, 'restored') })
    const cpu = ownCpu() - before
    let count = 0
    for await (const _ of store.events({})) count += 1
    assert.equal(count, 2 * events + sliceEvents)
    return cpu
  },
}
console.log(await steps[step]!())
