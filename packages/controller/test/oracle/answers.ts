import assert from 'node:assert/strict'
import { Refusal } from '@quorate/store'

/** What people are told beside a code, and what is secret. */
const told = new Set(['throttleTimeMs', 'errorMessage', 'message', 'hmac'])

/**
 * A response without its messages, which need not match. Lists keep their order.
 *
 * @param unordered - fields whose lists are sorted, because Kafka's order is that of a hash table
 */
export function plain(answer: unknown, unordered: readonly string[] = [], field = ''): unknown {
  if (answer instanceof Refusal) return { errorCode: answer.code }
  if (Array.isArray(answer)) {
    const items = answer.map((item) => plain(item, unordered))
    if (typeof items[0] !== 'object') return items
    // Kafka answers once for a topic that is named twice.
    const byText = new Map(items.map((item) => [shown(item), item]))
    if (!unordered.includes(field)) return [...byText.values()]
    return [...byText].toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([, item]) => item)
  }
  if (answer === null || typeof answer !== 'object') return answer
  const fields = Object.entries(answer).filter(([name, value]) => !told.has(name) && value !== undefined)
  fields.sort(([a], [b]) => (a < b ? -1 : 1))
  return Object.fromEntries(fields.map(([name, value]) => [name, plain(value, unordered, name)]))
}

/** Our answers for items, with a code as Kafka gives them. */
export function coded(items: readonly object[]): readonly object[] {
  return items.map(({ error = 'NONE', ...item }: { readonly error?: string }) => ({
    errorCode: error,
    ...item,
  }))
}

/**
 * Sees that both answer the same.
 *
 * @returns the codes in it, as `operation CODE`
 */
export function sameAnswer(operation: string, ours: unknown, theirs: unknown): readonly string[] {
  assert.deepEqual(ours, theirs, `${operation} answers as Kafka does`)
  const reached: string[] = []
  JSON.stringify(theirs, (name, value: unknown) => {
    if (name === 'errorCode') reached.push(`${operation} ${String(value)}`)
    return value
  })
  return reached
}

/** Where Kafka's order is undefined, checks that ours lists the topics or resources in the order of the request. */
export function assertRequestOrder(request: unknown, ours: unknown): void {
  const { topics, resources } = request as Lists
  const { results, responses, topics: byTopic } = ours as Lists
  const asked = namesOf(topics ?? resources ?? [])
  const answered = namesOf(results ?? responses ?? byTopic ?? [])
  assert.deepEqual(
    answered.filter((name) => asked.includes(name)),
    asked.filter((name) => answered.includes(name)),
    'results are in the order of the request',
  )
}

type Lists = Readonly<Record<string, readonly Readonly<Record<string, unknown>>[] | null | undefined>>

function namesOf(items: NonNullable<Lists[string]>): string[] {
  return [
    ...new Set(
      items.map(({ name, resourceType, resourceName }) => JSON.stringify([name, resourceType, resourceName])),
    ),
  ]
}

/** With the codes at the end, or items that differ in them alone would not meet. */
function shown(value: unknown): string {
  const codes: unknown[] = []
  const rest = JSON.stringify(value, (name, inner: unknown) =>
    name === 'errorCode' ? void codes.push(inner) : inner,
  )
  return `${rest} ${codes.join()}`
}
