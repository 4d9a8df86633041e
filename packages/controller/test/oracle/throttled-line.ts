import type { SeededRandom } from '@quorate/base/testing'
import type { Line } from './kafka.ts'

const user = { entityType: 'user', entityName: 'alice' }
const anyUser = { entityType: 'user', entityName: null }
const anyClient = { entityType: 'client-id', entityName: null }
const entities = [[user], [anyUser], [anyClient], [user, anyClient], [anyUser, anyClient]]

/** Makes a line one of a sequence in which two users meet their `controller_mutation_rate`. */
export function throttledLine(line: Line, random: SeededRandom): Line {
  if (line.op === 'alterClientQuotas') {
    const ops = [
      { key: 'controller_mutation_rate', value: random.pick([0.13, 0.71, 3.3]), remove: random.chance(0.4) },
    ]
    return { ...line, request: { entries: [{ entity: random.pick(entities), ops }] } }
  }
  const { topics, ...rest } = line.request as { readonly topics?: readonly object[] }
  if (topics === undefined) return line
  // Which of several topics Kafka deletes first is up to a hash table.
  const request = { ...rest, topics: line.op === 'deleteTopics' ? topics.slice(0, 1) : topics }
  return { ...line, request, principal: random.pick(['User:alice', 'User:bob']) }
}
