import type { Operation } from '../campaign/history.ts'
import { type Disorder, outOfOrder, notLinearizable } from '../campaign/order.ts'
import type { Call } from './clients.ts'
import type { Everything } from './protocol.ts'

/** What must never be seen. */
export interface Violation {
  readonly rule: 'lost' | 'twice' | 'refused and done' | 'late' | 'not seen' | 'unknown' | Disorder['rule']
  readonly what: string
  /** What there is to look at. */
  readonly calls: readonly unknown[]
}

/** Milliseconds that a busy machine may add to a timer. */
const slackMs = 250

/**
 * Everything that is wrong with what clients saw, given what each node has in the end.
 *
 * @param boundMs - after which every call must be settled
 */
export function judge(
  calls: readonly Call[],
  final: readonly Everything[],
  boundMs: number,
): readonly Violation[] {
  const [everything] = final as [Everything]
  const marks = new Map(everything.marks.map((mark) => [mark.id, mark]))
  const history = calls.flatMap((call) => operationOf(call, marks))
  const disorders = [...outOfOrder(history), ...notLinearizable(history)]
  return [
    ...nodesDiffer(final),
    ...calls.flatMap((call) => [...wrongWith(call, marks, boundMs)]),
    ...wrongCounts(calls, everything),
    ...disorders.map(({ rule, what, operations }) => ({ rule, what, calls: operations })),
  ]
}

type Marks = ReadonlyMap<string, Everything['marks'][number]>

/** If nodes disagree, the outcome cannot be determined. */
function* nodesDiffer(final: readonly Everything[]): Iterable<Violation> {
  const [first, ...others] = final.map((everything) => JSON.stringify(everything))
  for (const [index, other] of others.entries())
    if (other !== first)
      yield {
        rule: 'unknown',
        what: `the state of node ${index + 2} differs from that of node 1`,
        calls: final,
      }
}

const readOnly = new Set(['read', 'look'])

function* wrongWith(call: Call, marks: Marks, boundMs: number): Iterable<Violation> {
  const { id, command, reply, invokedMs, returnedMs } = call
  const about = (rule: Violation['rule'], what: string): Violation => ({
    rule,
    what,
    calls: [call, marks.get(id)],
  })
  if (reply !== undefined && reply.tookMs > boundMs + slackMs)
    yield about('late', `${id} took ${Math.round(reply.tookMs)} ms`)
  if (readOnly.has(command)) return
  const { times = 0 } = marks.get(id) ?? {}
  if (times > 1) yield about('twice', `${id} was executed ${times} times`)
  if (reply?.outcome === 'done' && times === 0) yield about('lost', `${id} was acknowledged`)
  if (reply?.outcome === 'done' && !reply.isSeen && returnedMs - invokedMs < boundMs)
    yield about('not seen', `${id} was acknowledged before its own node had applied it`)
  if ((reply?.outcome === 'refused' || reply?.outcome === 'failed') && times > 0)
    yield about('refused and done', `${id} was refused with ${reply.code}`)
}

/** A counter says how often it was counted up, and no two calls got the same answer. */
function* wrongCounts(calls: readonly Call[], { marks, counters, slices }: Everything): Iterable<Violation> {
  const isMarked = new Set(marks.map(({ id }) => id))
  for (const { name, count } of counters) {
    const adds = calls.filter(({ command, input }) => command === 'add' && input['name'] === name)
    const done = adds.filter(({ id }) => isMarked.has(id))
    const answers = adds.flatMap(({ reply }) => (reply?.outcome === 'done' ? [reply.answer] : []))
    if (count !== done.length)
      yield { rule: 'twice', what: `${name} was counted to ${count} by ${done.length} commands`, calls: done }
    if (new Set(answers).size !== answers.length)
      yield { rule: 'twice', what: `two calls returned the same count of ${name}`, calls: adds }
  }
  const counted = new Map(slices.map(({ id, count }) => [id, count]))
  for (const call of calls) {
    if (call.command !== 'spread' || !isMarked.has(call.id) || counted.get(call.id) === call.input['to'])
      continue
    yield { rule: 'lost', what: `${call.id} ended before its last step`, calls: [call] }
  }
}

const types = {
  read: 'read',
  look: 'read',
  write: 'write',
  remove: 'delete',
  swap: 'compare-and-set',
} as const

/** A call's effect on its register, in the form that the order checks need. Unknown outcomes are read from the marks. */
function operationOf({ id, command, input, invokedMs, returnedMs, reply }: Call, marks: Marks): Operation[] {
  if (!(command in types)) return []
  const type = types[command as keyof typeof types]
  const operation = { key: String(input['key']), type, invokedMs }
  if (type === 'read') {
    if (reply?.outcome !== 'done') return []
    const row = reply.answer as Everything['registers'][number] | null
    const seen = row === null ? {} : { read: row.value, revision: row.revision }
    return [{ ...operation, ...seen, returnedMs, outcome: 'done' }]
  }
  const written = {
    ...(type === 'delete' ? {} : { written: String(input['value']) }),
    ...(type === 'compare-and-set' ? { expected: input['expected'] as number | null } : {}),
  }
  if (reply?.outcome === 'refused') {
    const { revision } = reply.answer as { revision: number | null }
    const met = revision === null ? {} : { revision }
    return [{ ...operation, ...written, ...met, returnedMs, outcome: 'conflict' }]
  }
  const revision = reply?.outcome === 'done' ? (reply.answer as number) : marks.get(id)?.offset
  if (revision === undefined) return []
  const returned = reply?.outcome === 'done' ? { returnedMs } : {}
  return [{ ...operation, ...written, ...returned, revision, outcome: 'done' }]
}
