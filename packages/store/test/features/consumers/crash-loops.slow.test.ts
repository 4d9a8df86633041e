import t, { type Test } from 'tap'
import type { Any } from '../../../src/schema/definition/any.ts'
import { deposits } from '../../support/consuming.ts'
import { byOffset, never, openVirtual } from '../../support/virtual-consuming.ts'

const fail = () => Promise.reject(new Error('no'))

/** What a handler can do in one process. */
interface Process {
  readonly wait: (ms: number) => Promise<void>
  readonly die: () => Promise<never>
}

/**
 * Runs consumers of two events under a supervisor, until one has parked an event or five processes have died.
 *
 * @param handlersIn - the handlers of a process, by name
 */
async function supervise(t: Test, options: object, handlersIn: (process: Process) => Record<string, Any>) {
  const { write, run, wait, start, until, ...first } = await openVirtual(t)
  await write(2)
  let deaths = 0
  for (let { store, die } = first; ; { store, die } = await start()) {
    // A new process builds its index on a real disk, which could outlast the virtual seconds below.
    await run(Array.fromAsync(store.events(deposits)), 1)
    const state = { isDead: false }
    const handlers = handlersIn({
      wait: (ms) => wait(ms).then(() => (state.isDead ? never() : undefined)),
      die: () => ((state.isDead = true), die()),
    })
    const own = { leaseMs: 1_000, onFailure: 'park', ...options }
    await run(
      Promise.all(Object.entries(handlers).map(([name, each]) => store.consume(name, deposits, each, own))),
    )
    const list = (): Promise<Any[]> => run(store.consumers.list())
    const endMs = first.clock.now() + 8_000
    await until(() => state.isDead || first.clock.now() > endMs, 100)
    if (!state.isDead) return { deaths, parked: (await list()).map(({ parked }) => parked) }
    if (++deaths === 5) return { deaths, parked: [] }
  }
}

for (const options of [{}, { key: byOffset }]) {
  const named = `with [${Object.keys(options).join()}]`

  t.test(`an event that stalls and then ends its process is parked, ${named}`, async (t) => {
    const result = await supervise(t, { ...options, stallMs: 500 }, ({ wait, die }) => ({
      mail: ({ offset }: Any) => offset === 1 && wait(900).then(die),
    }))
    t.same(result, { deaths: 'key' in options ? 3 : 4, parked: [[1]] })
  })

  t.test(`an event whose retry ends its process is parked, ${named}`, async (t) => {
    const result = await supervise(t, options, ({ die }) => {
      let calls = 0
      return { mail: ({ offset }: Any) => offset === 1 && (++calls === 1 ? fail() : die()) }
    })
    t.same(result, { deaths: 3, parked: [[1]] })
  })

  t.test(`an event whose call fails and leaves a deadly error behind is parked, ${named}`, async (t) => {
    const result = await supervise(t, options, ({ wait, die }) => ({
      mail: ({ offset }: Any) => offset === 1 && (void wait(20).then(die), fail()),
    }))
    t.same(result, { deaths: 3, parked: [[1]] })
  })

  t.test(`deaths during a backoff park nothing, ${named}`, async (t) => {
    let kills = 0
    const result = await supervise(t, { ...options, backoffMs: 30_000 }, ({ wait, die }) => ({
      mail: ({ offset }: Any) => offset === 1 && (kills++ < 3 && void wait(2_000).then(die), fail()),
    }))
    t.same(result, { deaths: 3, parked: [[]] })
  })

  t.test(`an event that ends its process parks none of another consumer, ${named}`, async (t) => {
    const { parked } = await supervise(t, options, ({ wait, die }) => ({
      bystander: () => wait(1_500),
      mail: ({ offset }: Any) => offset === 1 && wait(800).then(die),
    }))
    t.same(parked, [[], [1]])
  })
}
