import {
  AclOperation,
  ConfigResource,
  PatternType,
  Permission,
  ResourceType,
  ScramMechanism,
} from '@quorate/controller'
import { isSecret } from '@quorate/controller/internal'
import type { Field } from '../pages.ts'

export type Row = Readonly<Record<string, unknown>>

const hidden = '(hidden)'
const maxLength = 500

/** Fields that hold one of Kafka's enumerations. */
const enumerations: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  'acls.operation': AclOperation,
  'acls.patternType': PatternType,
  'acls.permissionType': Permission,
  'acls.resourceType': ResourceType,
  'configs.resourceType': ConfigResource,
  'credentials.mechanism': ScramMechanism,
}

/** One field of a record or row as text. Every field that a page shows passes through here, so this is where secrets are hidden. */
export function fieldText(table: string, row: Row, name: string): string {
  const value = row[name]
  const isSecretConfig =
    table === 'configs' && name === 'value' && isSecret(row['resourceType'] as number, row['name'] as string)
  // The only bytes in the metadata are the salts and keys of SCRAM credentials.
  if (isSecretConfig || value instanceof Uint8Array) return hidden
  // The result of any command, which cannot be checked for secrets.
  if (table === 'turns' && name === 'outcome') return hidden
  const [known] = Object.entries(enumerations[`${table}.${name}`] ?? {}).find((one) => one[1] === value) ?? []
  const text = known ?? (typeof value === 'string' ? value : JSON.stringify(value ?? null))
  return text.length > maxLength ? `${text.slice(0, maxLength)}…` : text
}

/** The fields that have a value. A topic id is replaced with the topic's name, if `nameOf` knows it. */
export function fieldsOf(table: string, row: Row, nameOf: (topicId: string) => string | undefined): Field[] {
  return Object.entries(row)
    .filter(
      ([name, value]) => value !== undefined && value !== null && (name === 'isr' || !isEmptyList(value)),
    )
    .map(([name, value]) => {
      const topic = name === 'topicId' && table !== 'topics' ? nameOf(value as string) : undefined
      return topic === undefined ? [name, fieldText(table, row, name)] : ['topic', topic]
    })
}

function isEmptyList(value: unknown): boolean {
  return Array.isArray(value) && value.length === 0
}
