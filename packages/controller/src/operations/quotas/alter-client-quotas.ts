import { command, refuse } from '@quorate/store/core'
import { z } from 'zod'
import { type Failure, failure, repeated } from '../../failure.ts'
import { entityKey, type EntityPart, entityPart, EntityType, quotas } from '../../state/quotas.ts'

const operation = z.object({
  key: z.string(),
  value: z.number().default(0),
  /** Removes the quota; `value` is ignored. */
  remove: z.boolean().default(false),
})
type Operation = z.output<typeof operation>

/** Quotas that one request may change: Kafka's limit of records per batch. */
const mostQuotas = 10_000

/** Changes client quotas. Each entity changes atomically, or has a failure in the result. */
export const alterClientQuotas = command(
  { quotas },
  {
    entries: z.array(z.object({ entity: z.array(entityPart), ops: z.array(operation) })),
    /** Returns the same result without changing anything. */
    validateOnly: z.boolean().default(false),
  },
  (tx, { entries, validateOnly }) => {
    if (entries.reduce((sum, { ops }) => sum + 1 + ops.length, 0) > mostQuotas)
      return refuse('POLICY_VIOLATION', {
        message: `a request may name at most ${mostQuotas} entities and quotas`,
      })
    const twice = repeated(entries.map(({ entity }) => entityKey(entity)))
    return entries.map(({ entity, ops }) => {
      const id = entityKey(entity)
      const wrong = twice.has(id)
        ? failure('INVALID_REQUEST', 'the entity is named more than once')
        : (entityFault(entity) ?? operationsFault(entity, ops))
      if (wrong === undefined && !validateOnly) {
        for (const { key, value, remove } of ops) {
          if (remove) tx.quotas.delete([id, key])
          else if (tx.quotas.get([id, key])?.value !== value) tx.quotas.set({ entity: id, key, value })
        }
      }
      return { entity, ...wrong }
    })
  },
)

/** The valid entity combinations. An IP address cannot be combined with others. */
const isKnownEntity = (types: readonly string[]): boolean =>
  types.length > 0 &&
  repeated(types).size === 0 &&
  (types.every((type) => type === EntityType.user || type === EntityType.clientId) ||
    (types.length === 1 && types[0] === EntityType.ip))

function entityFault(entity: readonly EntityPart[]): Failure | undefined {
  const types = entity.map(({ entityType }) => entityType)
  if (!isKnownEntity(types))
    return failure(
      'INVALID_REQUEST',
      `quotas are for a user, a client-id, both, or an ip, not for '${types.join()}'`,
    )
  for (const { entityType, entityName } of entity) {
    if (entityName === '') return failure('INVALID_REQUEST', `the ${entityType} is empty`)
    if (entityType === EntityType.ip && entityName !== null && !isAddress(entityName))
      return failure('INVALID_REQUEST', `'${entityName}' is not an address`)
  }
  return undefined
}

/** The maximum of each quota. Only unbounded ones may be fractions. */
const ofClients: Readonly<Record<string, number>> = {
  producer_byte_rate: 2 ** 63,
  consumer_byte_rate: 2 ** 63,
  request_percentage: Infinity,
  controller_mutation_rate: Infinity,
}
const ofAddresses: Readonly<Record<string, number>> = { connection_creation_rate: 2 ** 31 - 1 }

function operationsFault(entity: readonly EntityPart[], ops: readonly Operation[]): Failure | undefined {
  if (repeated(ops.map(({ key }) => key)).size > 0)
    return failure('INVALID_REQUEST', 'a quota is named more than once')
  const known = entity[0]!.entityType === EntityType.ip ? ofAddresses : ofClients
  for (const { key, value, remove } of ops) {
    if (remove) continue
    const most = Object.hasOwn(known, key) ? known[key]! : undefined
    if (most === undefined) return failure('INVALID_REQUEST', `unknown quota ${key} for this entity`)
    if (value <= 0 || value > most)
      return failure('INVALID_REQUEST', `${key} must be above 0 and at most ${most}`)
    if (most < Infinity && value % 1 > 1e-6) return failure('INVALID_REQUEST', `${key} must be an integer`)
  }
  return undefined
}

/** The module is loaded here, because the fold imports every operation and must load no sockets. */
function isAddress(text: string): boolean {
  return process.getBuiltinModule('node:net').isIP(text) !== 0
}
