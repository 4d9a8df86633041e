import { setTimeout as delay } from 'node:timers/promises'
import { type Clock, sleep } from '@quorate/base'
import { manualClock, seededRandom } from '@quorate/base/testing'
import type { Test } from 'tap'
import { openStore, sharedOrdering } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { consumed } from './consuming.ts'
import { SharedTable } from './shared-table.ts'

/** What a call that hangs returns. */
export const never = (): Promise<never> => new Promise(() => undefined)
export const byOffset = ({ offset }: Any): number => offset

/**
 * Processes that share a log and a manual clock, so that minutes of retries take a fraction of a second.
 *
 * @param roundTripMs - what each request to the log takes
 */
export async function openVirtual(t: Test, roundTripMs: number = 0) {
  const clock = manualClock()
  const table = new SharedTable(() => 0.5, { isInstant: true })
  const directory = t.testdir()
  const logged: Any[] = []
  const log = (fields: object, message: string) => void logged.push({ ...fields, message })
  const logger = { debug() {}, info() {}, warn: log, error: log }
  const gauges = new Map<string, number>()
  const metrics = {
    set: (name: string, value: number) => void gauges.set(name, value),
    add() {},
    record() {},
  }
  const requests = { append: 0, read: 0 }
  const faults = { isLogAway: false }
  const alive = new Set<Any>()
  let processes = 0

  /** Advances the clock until `work` settles. The index of a store is on disk, which takes real time. */
  async function run<Value>(work: Promise<Value>, stepMs: number = 10): Promise<Value> {
    const state = { isSettled: false }
    void Promise.allSettled([work]).then(() => (state.isSettled = true))
    await clock.advance(0)
    for (const endMs = clock.now() + 600_000; !state.isSettled; await delay(1)) {
      if (clock.now() > endMs) throw new Error('the work did not settle in ten minutes')
      await clock.advance(stepMs)
    }
    return work
  }

  /** Starts a process. After `die`, its timers and its requests to the log never end. */
  async function start(): Promise<{ store: Any; die: () => Promise<never> }> {
    let isDead = false
    const own: Clock = { ...clock, setTimer: (ms, fire) => clock.setTimer(ms, () => isDead || fire()) }
    const shared: Any = table.log({ hears: false })
    for (const name of ['append', 'read'] as const) {
      const send = shared[name]
      shared[name] = async (...all: unknown[]) => {
        requests[name] += 1
        if (faults.isLogAway) throw new Error('the log is away')
        if (roundTripMs > 0) await sleep(own, roundTripMs)
        return isDead ? never() : send(...all)
      }
    }
    const ports = { clock: own, random: seededRandom(++processes), logger }
    const indexPath = `${directory}/${processes}`
    const store = await run(
      openStore(consumed, {
        ...ports,
        log: sharedOrdering(shared, ports),
        history: 'permanent',
        indexPath,
        metrics,
      }),
      1,
    )
    alive.add(store)
    const die = (): Promise<never> => {
      isDead = true
      alive.delete(store)
      return never()
    }
    return { store, die }
  }

  t.teardown(() => run(Promise.all(Array.from(alive, (each) => each.close())), 1_000))
  const first = await start()
  const current = (): Any => [...alive].at(-1)
  return {
    ...first,
    clock,
    run,
    start,
    requests,
    faults,
    gauges,
    logged,
    codes: (): string[] => logged.flatMap(({ code }) => code ?? []),
    wait: (ms: number) => sleep(clock, ms),
    /** Writes `count` deposits. @returns the offset of the last */
    write: async (count: number = 1, account: string = 'ann'): Promise<number> => {
      await run(current().execute.depositMany({ account, cents: 1, count }))
      const [last]: Any[] = await run(
        Array.fromAsync(current().events({ types: ['Deposited'], backwards: true, limit: 1 })),
      )
      return last.offset
    },
    info: async (): Promise<Any> => (await run<Any>(current().consumers.list()))[0],
    problems: async (): Promise<Any[]> =>
      (await run<Any>(current().status())).problems.filter(
        ({ details }: Any) => details.consumer !== undefined,
      ),
    /** Advances the clock in steps until `isDone`. @returns the milliseconds that have passed */
    until: async (isDone: () => unknown, stepMs: number = 100, maxMs: number = 900_000): Promise<number> => {
      const startMs = clock.now()
      for (await clock.advance(0); !(await isDone()); await clock.advance(stepMs))
        if (clock.now() - startMs > maxMs) throw new Error(`not so after ${maxMs} ms: ${String(isDone)}`)
      return clock.now() - startMs
    },
  }
}
