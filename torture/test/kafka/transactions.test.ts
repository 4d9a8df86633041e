import t from 'tap'
import { checkTransactions, type History, type Transaction } from '../../kafka/transactions/history.ts'
import { checkOwnership, type MemberEvent } from '../../kafka/transactions/ownership.ts'

const both = ['w.1.0', 'w.1.1']

/** The kinds of violation in a history of one transaction with two records. */
function kindsOf(outcome: Transaction['outcome'], log: string[], more: Partial<History> = {}): string[] {
  const transactions = [{ writer: 'w', number: 1, size: 2, outcome }]
  const history = { transactions, offsetReads: [], consumed: log, log, copies: [...new Set(log)], ends: [] }
  return checkTransactions({ ...history, ...more }).map((violation) => violation.split(':')[0]!)
}

t.test('a commit with an unknown outcome may be visible or not', async (t) => {
  t.strictSame(kindsOf('committed', both), [])
  t.strictSame(kindsOf('aborted', []), [])
  t.strictSame(kindsOf('unknown', both), [])
  t.strictSame(kindsOf('unknown', []), [])
})

t.test('each kind of violation is found', async (t) => {
  t.strictSame(kindsOf('aborted', both), ['aborted read'])
  t.strictSame(kindsOf('aborted', [], { consumed: ['w.1.1'] }), ['aborted read'])
  t.strictSame(kindsOf('unknown', [], { consumed: ['w.1.1'] }), ['aborted read'])
  t.strictSame(kindsOf('committed', []), ['lost write'])
  t.strictSame(kindsOf('committed', ['w.1.0']), ['torn transaction'])
  t.strictSame(kindsOf('unknown', ['w.1.1']), ['torn transaction'])
  t.strictSame(kindsOf('committed', [...both, 'w.1.0']), ['duplicate'])
  t.strictSame(kindsOf('committed', [...both, 'w.2.0']), ['unknown record'])
  const ends = [{ partition: 'plain-0', lastStableOffset: 4, highWatermark: 5 }]
  t.strictSame(kindsOf('committed', both, { ends }), ['stuck last stable offset'])
})

t.test('the copies must equal the log', async (t) => {
  t.strictSame(kindsOf('committed', both, { copies: ['w.1.0'] }), ['lost write'])
  t.strictSame(kindsOf('committed', both, { copies: [...both, 'w.1.0'] }), ['duplicate'])
  t.strictSame(kindsOf('aborted', [], { copies: ['w.1.0'] }), ['aborted read'])
})

t.test('an offset must be visible exactly if the records of its transaction are', async (t) => {
  const read = (offset: number, before = 2) => ({ offsetReads: [{ writer: 'w', before, offset }] })
  t.strictSame(kindsOf('unknown', both, read(1)), [])
  t.strictSame(kindsOf('unknown', both, read(-1, 1)), [])
  t.strictSame(kindsOf('unknown', both, read(-1)), ['torn transaction'])
  t.strictSame(kindsOf('unknown', [], read(1)), ['torn transaction'])
})

/** Counts the violations in events of one partition, such as `a assigned, a confirmed`. */
function overlapsOf(script: string): number {
  const events = script.split(', ').map((step, time) => {
    const [member, kind] = step.split(' ') as [string, MemberEvent['kind']]
    return { member, kind, time, partitions: kind === 'confirmed' ? [] : ['plain-0'] }
  })
  return checkOwnership(events).violations.length
}

t.test('a partition has two owners only if the coordinator confirms both', async (t) => {
  t.equal(overlapsOf('a assigned, b assigned, a confirmed, a released, b confirmed'), 1)
  t.equal(overlapsOf('a assigned, b assigned, b confirmed, b released, a confirmed'), 1)
  t.equal(overlapsOf('a assigned, a confirmed, a released, b assigned, b confirmed, a confirmed'), 0)
  t.equal(overlapsOf('a assigned, a confirmed, b assigned, b confirmed, a released'), 0, 'a was fenced')
  t.equal(
    overlapsOf('b assigned, a assigned, a released, b confirmed'),
    0,
    'a was fenced before its callback',
  )
})
