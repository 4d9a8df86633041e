import { silentLogger } from '@quorate/base'
import { manualClock } from '@quorate/base/testing'
import t from 'tap'
import type { BrokerStateName } from '../../src/lifecycle/lifecycle.ts'
import { ReaderProgress } from '../../src/lifecycle/reader-progress.ts'

const sessionMs = 9_000

function readers({ isTolerant = false, leads = true, hasSuccessor = true } = {}) {
  const clock = manualClock()
  const broker = { leads }
  let reached = Promise.withResolvers<void>()
  const progress = new ReaderProgress({
    reached: () => reached.promise,
    barrier: async () => 10,
    toleratesFailures: () => isTolerant,
    blocksPartitions: (isFailing) => broker.leads && (isFailing || hasSuccessor),
    clock,
    logger: silentLogger,
  })
  /** Waits for ten records. Readers that fail have received them, and those that hang have not. */
  const wait = (state: BrokerStateName, fault: 'fail' | 'hang') => {
    reached = Promise.withResolvers()
    const { resolve } = reached
    let hasEnded = false
    progress.advance(fault === 'fail' ? 10 : 9)
    void progress.caughtUp(10, state).then(() => (hasEnded = true))
    return {
      /** The outcome of a heartbeat after a further `ms`. */
      async after(ms: number) {
        await clock.advance(ms)
        const wantsFence = progress.wantsFence(sessionMs)
        await clock.advance(0)
        if (wantsFence) return 'gives up'
        return hasEnded ? 'continues' : 'waits'
      },
      async recover() {
        resolve()
        await clock.advance(0)
      },
    }
  }
  return { broker, wait }
}

for (const [state, fault, options, early, late] of [
  ['fenced', 'fail', { isTolerant: true }, 'continues', 'continues'],
  ['recovery', 'fail', { isTolerant: true }, 'waits', 'gives up'],
  ['starting', 'fail', { isTolerant: true }, 'waits', 'gives up'],
  ['fenced', 'hang', { isTolerant: true }, 'waits', 'gives up'],
  ['fenced', 'fail', { hasSuccessor: false }, 'waits', 'gives up'],
  ['fenced', 'hang', { hasSuccessor: false }, 'waits', 'waits'],
  ['fenced', 'fail', { leads: false }, 'waits', 'waits'],
] as const)
  t.test(`${state}, readers ${fault}, ${JSON.stringify(options)}: the broker ${late}`, async (t) => {
    const wait = readers(options).wait(state, fault)
    t.same([await wait.after(sessionMs - 1), await wait.after(1)], [early, late])
  })

t.test('a broker that has given up its leaderships stays fenced until its readers recover', async (t) => {
  const { broker, wait } = readers()
  const hung = wait('fenced', 'hang')
  await hung.after(sessionMs)
  broker.leads = false
  t.equal(await hung.after(1), 'gives up')
  await hung.recover()
  t.equal(await hung.after(1), 'continues')
})

t.test('a broker that opens its first leaderships slowly keeps them for five sessions', async (t) => {
  const wait = readers().wait('recovery', 'hang')
  t.same([await wait.after(5 * sessionMs - 1), await wait.after(1)], ['waits', 'gives up'])
})

for (const [name, state, tookMs, fault, limitMs] of [
  ['a slow start extends', 'starting', 1_000, 'hang', 11_000],
  ['giving up extends', 'fenced', 10_000, 'hang', 29_000],
  ['serving does not extend', 'fenced', 1_000, 'hang', sessionMs],
  ['a slow start does not extend', 'starting', 1_000, 'fail', sessionMs],
] as const)
  t.test(`${name} the next wait for readers that ${fault}`, async (t) => {
    const { wait } = readers()
    const first = wait(state, 'hang')
    await first.after(tookMs)
    await first.recover()
    const next = wait('fenced', fault)
    t.same([await next.after(limitMs - 1), await next.after(1)], ['waits', 'gives up'])
  })
