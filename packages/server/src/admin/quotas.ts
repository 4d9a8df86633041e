import { type EntityPart, EntityType, MatchType, type QuotaFilter } from '@quorate/controller'
import { z } from 'zod'
import { ServerError } from '../errors.ts'
import { renderTable } from '../render/table.ts'
import { pages } from '../client/pages.ts'
import type { Controllers } from './controllers.ts'
import { refusalFields, refusalOf } from './outcome.ts'

/** Whose quotas are meant. The defaults are for all that have none of their own. */
export interface QuotaOptions {
  readonly user?: string
  readonly userDefault?: boolean
  readonly clientId?: string
  readonly clientIdDefault?: boolean
  readonly ip?: string
  readonly ipDefault?: boolean
}

/** By kind: `user`, `client-id` or `ip`. Null is the default entity. */
const entity = z.partialRecord(z.enum(Object.values(EntityType)), z.string().nullable())

/** What the commands of `quotas` print with `--json`: for `set` and `remove`, what the entity was given or lost. */
export const quotasOutput = z.array(
  z.strictObject({ entity, quotas: z.record(z.string(), z.number()), ...refusalFields }),
)
type ShownQuotas = z.output<typeof quotasOutput>

/** The quotas of the entities that the options select; all if they name none. */
export async function listQuotas({ read }: Controllers, options: QuotaOptions): Promise<ShownQuotas> {
  const components: readonly QuotaFilter[] = partsOf(options).map(({ entityType, entityName }) => ({
    entityType,
    matchType: entityName === null ? MatchType.default : MatchType.exact,
    match: entityName,
  }))
  const found: ShownQuotas = []
  for await (const { quotas } of pages((input) => read.listQuotas(input), { components }))
    for (const { entity, values } of quotas) found.push({ entity: named(entity), quotas: { ...values } })
  return found
}

/** The changes to an entity's quotas. */
export interface QuotaChanges {
  readonly set?: ReadonlyMap<string, string>
  readonly remove?: readonly string[]
}

/** Changes the quotas of one entity atomically. @throws USAGE: no entity is named, or a value is not a number */
export async function changeQuotas(
  { execute }: Controllers,
  options: QuotaOptions,
  { set = new Map(), remove = [] }: QuotaChanges,
): Promise<ShownQuotas> {
  const entity = partsOf(options)
  if (entity.length === 0)
    throw new ServerError('USAGE', 'no quota entity was given', 'Pass --user, --client-id or --ip')
  const values = Array.from(set, ([key, value]) => ({ key, value: numberIn(key, value) }))
  const ops = [...values, ...remove.map((key) => ({ key, remove: true }))]
  const outcomes = await execute.alterClientQuotas({ entries: [{ entity, ops }] })
  return Array.from(outcomes, (outcome) => ({
    entity: named(entity),
    quotas: Object.fromEntries(values.map(({ key, value }) => [key, value])),
    ...refusalOf(entityText(named(entity)), outcome),
  }))
}

/** The warnings about quotas that were stored but are not enforced. */
export function quotaWarnings(changed: ShownQuotas): string[] {
  return changed
    .flatMap(({ quotas }) => Object.keys(quotas))
    .filter((key) => key === 'request_percentage' || key === 'connection_creation_rate')
    .map((key) => `${key} has no effect: this quota is not enforced`)
}

/** One line a quota. */
export function quotasTable(all: ShownQuotas): string {
  const rows = all
    .filter(({ error }) => error === undefined)
    .flatMap(({ entity, quotas }) =>
      Object.entries(quotas).map(([key, value]) => [entityText(entity), key, value]),
    )
  return renderTable([{ title: 'for' }, { title: 'quota' }, { title: 'value', align: 'right' }], rows)
}

function partsOf(options: QuotaOptions): EntityPart[] {
  const part = (entityType: string, name: string | undefined, isDefault = false): EntityPart[] => {
    if (name !== undefined && isDefault)
      throw new ServerError(
        'USAGE',
        `a named ${entityType} cannot be combined with the default ${entityType}`,
        'Use two commands',
      )
    if (name === undefined && !isDefault) return []
    return [{ entityType, entityName: name ?? null }]
  }
  return [
    ...part(EntityType.user, options.user, options.userDefault),
    ...part(EntityType.clientId, options.clientId, options.clientIdDefault),
    ...part(EntityType.ip, options.ip, options.ipDefault),
  ]
}

function named(parts: readonly EntityPart[]): z.output<typeof entity> {
  return Object.fromEntries(parts.map(({ entityType, entityName }) => [entityType, entityName]))
}

function entityText(parts: z.output<typeof entity>): string {
  return Object.entries(parts)
    .map(([kind, name]) => (name === null ? `every other ${kind}` : `${kind} ${name}`))
    .join(', ')
}

function numberIn(key: string, value: string): number {
  const number = Number(value)
  if (value.trim() !== '' && Number.isFinite(number)) return number
  throw new ServerError('USAGE', `${key} must be a number`, 'Write it without a unit')
}
