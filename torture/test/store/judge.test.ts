import t from 'tap'
import type { Call } from '../../store/clients.ts'
import { judge } from '../../store/judge.ts'
import type { Everything, Reply } from '../../store/protocol.ts'

const boundMs = 1_000
const nothing: Everything = { offset: 0, marks: [], registers: [], counters: [], slices: [] }
const marked = (id: string, times = 1): Everything => ({ ...nothing, marks: [{ id, times, offset: 0 }] })

/** A call of `command` that ended with `reply`. */
function called(command: Call['command'], reply: Partial<Reply> | undefined, more: Partial<Call> = {}): Call {
  const whole = reply && ({ tookMs: 1, isSeen: true, outcome: 'done', ...reply } as const)
  const call = {
    id: 'a',
    node: 1,
    command,
    input: { key: 'k', value: 'a', name: 'n' },
  }
  return { ...call, invokedMs: 0, returnedMs: 1, reply: whole, ...more }
}
const rules = (calls: readonly Call[], final: Everything, other = final): readonly string[] =>
  judge(calls, [final, other], boundMs).map(({ rule }) => rule)

t.test('a call that was carried out once, and told so in time, is right', async (t) => {
  t.same(rules([called('write', { answer: 0 })], marked('a')), [])
})

t.test('what was acknowledged and left no mark is lost', async (t) => {
  t.same(rules([called('write', { answer: 0 })], nothing), ['lost'])
})

t.test('a call may be carried out or not when nobody told, but not twice', async (t) => {
  t.same(rules([called('write', undefined)], nothing), [])
  t.same(rules([called('write', undefined)], marked('a')), [])
  t.same(rules([called('write', { outcome: 'unknown' })], marked('a', 2)), ['twice'])
})

t.test('a "no" must be true, whoever said it', async (t) => {
  const refused = called('swap', { outcome: 'refused', answer: { revision: null } })
  t.same(rules([refused], nothing), [])
  t.same(rules([refused], marked('a')), ['refused and done'])
  t.same(rules([called('write', { outcome: 'failed' })], marked('a')), ['refused and done'])
})

t.test('a call that took longer than the bound is late', async (t) => {
  t.same(rules([called('read', { answer: null, tookMs: 2_000 })], nothing), ['late'])
  t.same(rules([called('read', { answer: null, tookMs: 1_000 })], nothing), [])
})

t.test('a caller finds what it wrote at its own node', async (t) => {
  t.same(rules([called('write', { answer: 0, isSeen: false })], marked('a')), ['not seen'])
})

t.test('two calls that counted to the same number are told, and a count that nobody made', async (t) => {
  const final = { ...marked('a'), counters: [{ name: 'n', count: 1 }] }
  const add = called('add', { answer: 1 })
  t.same(rules([add], final), [])
  t.same(rules([add], { ...final, counters: [{ name: 'n', count: 2 }] }), ['twice'])
  const both = { ...final, marks: [...final.marks, { id: 'b', times: 1, offset: 1 }] }
  t.same(
    rules([add, called('add', { answer: 1 }, { id: 'b' })], { ...both, counters: [{ name: 'n', count: 2 }] }),
    ['twice'],
  )
})

t.test('a command in slices ends behind the last of them', async (t) => {
  const spread = called('spread', { answer: 2 }, { input: { to: 2 } })
  t.same(rules([spread], { ...marked('a'), slices: [{ id: 'a', count: 2 }] }), [])
  t.same(rules([spread], { ...marked('a'), slices: [{ id: 'a', count: 1 }] }), ['lost'])
})

t.test('what nodes do not agree about is unknown', async (t) => {
  t.same(rules([called('write', undefined)], marked('a'), nothing), ['unknown'])
})

t.test('a read of what was overwritten before it fits no order', async (t) => {
  const write = called('write', { answer: 0 })
  const stale = called('look', { answer: null }, { invokedMs: 2, returnedMs: 3 })
  t.same(rules([write, stale], marked('a')), ['not linearizable'])
})
