import t from 'tap'
import {
  begin,
  type CatchUp,
  end,
  endTolerated,
  givenUp,
  noCatchUps,
  review,
} from '../../src/lifecycle/catch-ups.ts'
import { sessionMs, situationOf } from './situation.ts'

function readers({ isTolerant = false, leads = true, hasSuccessor = true } = {}) {
  const blocksPartitions = leads ? (hasSuccessor ? 'if-slow' : 'if-failing') : 'never'
  const at = { ...situationOf({ toleratesFailures: isTolerant, blocksPartitions }) }
  let all = noCatchUps
  /** Waits for ten records. Readers that fail have received them, and those that hang have not. */
  const wait = (state: CatchUp['during'], fault: 'fail' | 'hang') => {
    all = endTolerated(begin({ ...all, readOffset: fault === 'fail' ? 10 : 9 }, state, 10, at.nowMs), at)
    return {
      /** The outcome of a heartbeat after a further `ms`. */
      after(ms: number) {
        at.nowMs += ms
        all = review(all, at)
        if (givenUp(all) !== undefined) return 'gives up'
        return all.running.length === 0 ? 'continues' : 'waits'
      },
      recover: () => void (all = end(all, all.lastId, at.nowMs)),
    }
  }
  return { at, wait }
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
    t.same([wait.after(sessionMs - 1), wait.after(1)], [early, late])
  })

t.test('a broker that has given up its leaderships stays fenced until its readers recover', async (t) => {
  const { at, wait } = readers()
  const hung = wait('fenced', 'hang')
  hung.after(sessionMs)
  at.blocksPartitions = 'never'
  t.equal(hung.after(1), 'gives up')
  hung.recover()
  t.equal(hung.after(1), 'continues')
})

t.test('a broker that opens its first leaderships slowly keeps them for five sessions', async (t) => {
  const wait = readers().wait('recovery', 'hang')
  t.same([wait.after(5 * sessionMs - 1), wait.after(1)], ['waits', 'gives up'])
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
    first.after(tookMs)
    first.recover()
    const next = wait('fenced', fault)
    t.same([next.after(limitMs - 1), next.after(1)], ['waits', 'gives up'])
  })
