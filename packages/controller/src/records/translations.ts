import type { RecordOf } from '@quorate/store'
import type { Controller } from '../definition.ts'
import { entityKey, entityOf, type EntityPart } from '../state/quotas.ts'

/** The fields of a record, by name. */
export type Data = Readonly<Record<string, unknown>>

/** A record type of ours, and its equivalent in KRaft. */
export interface Translation {
  /** KRaft's name. */
  readonly type: string
  readonly part: RecordOf<Controller>['type']
  /** A row is set, a row is deleted, or an event has data. */
  readonly action: 'set' | 'delete' | 'data'
  /** For a KRaft type that both sets and deletes: whether a record is of this kind. The first match applies. */
  readonly fits?: (theirs: Data) => boolean
  /** @default the same fields */
  readonly ours?: (theirs: Data, offset: number) => unknown
  /** @default the same fields */
  readonly theirs?: (ours: never) => Data
}

/** Every KRaft record that changes the metadata, except obsolete ones. */
export const translations: readonly Translation[] = [
  {
    type: 'RegisterBrokerRecord',
    part: 'brokers',
    action: 'set',
    ours: (broker, offset) => ({
      logDirs: [],
      ...without(broker, 'isMigratingZkBroker'),
      registeredAt: offset,
    }),
    theirs: (broker: Data) => ({ ...without(broker, 'registeredAt'), isMigratingZkBroker: false }),
  },
  { type: 'UnregisterBrokerRecord', part: 'UnregisterBroker', action: 'data' },
  {
    type: 'BrokerRegistrationChangeRecord',
    part: 'BrokerRegistrationChange',
    action: 'data',
    // KRaft uses 1 for true, -1 for false, and 0 or an empty list for no change.
    ours: (change) =>
      mapped(change, (value, name) => {
        if (name === 'fenced' || name === 'inControlledShutdown') return value === 0 ? undefined : value === 1
        return isEmpty(value) ? undefined : value
      }),
    theirs: (change: Data) => mapped(change, (value) => (value === true ? 1 : value === false ? -1 : value)),
  },
  {
    type: 'RegisterControllerRecord',
    part: 'controllers',
    action: 'set',
    ours: (controller) => without(controller, 'zkMigrationReady'),
    theirs: (controller: Data) => ({ ...controller, zkMigrationReady: false }),
  },
  { type: 'TopicRecord', part: 'topics', action: 'set' },
  { type: 'RemoveTopicRecord', part: 'RemoveTopic', action: 'data' },
  {
    type: 'PartitionRecord',
    part: 'partitions',
    action: 'set',
    ours: (partition) => mapped(partition, (value) => value ?? undefined),
    theirs: ({ eligibleLeaderReplicas, lastKnownElr, leaderRecoveryState, ...partition }: Data) => ({
      ...partition,
      // Tagged fields with default values are omitted.
      ...mapped({ eligibleLeaderReplicas, lastKnownElr, leaderRecoveryState }, (value) =>
        value === 0 || isEmpty(value) ? undefined : value,
      ),
    }),
  },
  {
    type: 'PartitionChangeRecord',
    part: 'PartitionChange',
    action: 'data',
    ours: (change) =>
      mapped(change, (value, name) => (value === (unchanged[name] ?? null) ? undefined : value)),
  },
  { type: 'ClearElrRecord', part: 'ClearElr', action: 'data' },
  {
    type: 'ConfigRecord',
    part: 'configs',
    ...deleting(['resourceType', 'resourceName', 'name'], { value: null }),
  },
  { type: 'ConfigRecord', part: 'configs', action: 'set' },
  { type: 'FeatureLevelRecord', part: 'features', ...deleting('name', { featureLevel: 0 }) },
  { type: 'FeatureLevelRecord', part: 'features', action: 'set' },
  { type: 'AccessControlEntryRecord', part: 'acls', action: 'set' },
  { type: 'RemoveAccessControlEntryRecord', part: 'acls', ...deleting('id') },
  { type: 'UserScramCredentialRecord', part: 'credentials', action: 'set' },
  { type: 'RemoveUserScramCredentialRecord', part: 'credentials', ...deleting(['name', 'mechanism']) },
  { type: 'DelegationTokenRecord', part: 'tokens', action: 'set' },
  { type: 'RemoveDelegationTokenRecord', part: 'tokens', ...deleting('tokenId') },
  {
    type: 'ClientQuotaRecord',
    part: 'quotas',
    action: 'delete',
    fits: ({ remove }) => remove === true,
    ours: ({ entity, key }) => [entityKey(entity as readonly EntityPart[]), key],
    theirs: ([entity, key]: readonly [string, string]) => ({
      entity: entityOf(entity),
      key,
      value: 0,
      remove: true,
    }),
  },
  {
    type: 'ClientQuotaRecord',
    part: 'quotas',
    action: 'set',
    ours: ({ entity, key, value }) => ({ entity: entityKey(entity as readonly EntityPart[]), key, value }),
    theirs: ({ entity, ...quota }: Data) => ({ entity: entityOf(entity as string), ...quota, remove: false }),
  },
  { type: 'ProducerIdsRecord', part: 'producerIds', action: 'set' },
]

/** The values other than null that mean "unchanged" in a PartitionChangeRecord. */
const unchanged: Data = { leader: -2, leaderRecoveryState: -1 }

/** A record that names a row by the fields of its key, and has `mark` beside them. */
function deleting(key: string | readonly string[], mark: Data = {}): Omit<Translation, 'type' | 'part'> {
  return {
    action: 'delete',
    fits: (theirs) => Object.entries(mark).every(([name, value]) => theirs[name] === value),
    ours: (theirs) => (typeof key === 'string' ? theirs[key] : key.map((name) => theirs[name])),
    theirs(ours: unknown) {
      const values = [ours].flat()
      return { ...Object.fromEntries([key].flat().map((name, i) => [name, values[i]])), ...mark }
    },
  }
}

/** Maps each field with `change`, and omits those that become undefined. */
function mapped(data: Data, change: (value: unknown, name: string) => unknown): Data {
  const entries = Object.entries(data).map(([name, value]) => [name, change(value, name)] as const)
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined))
}

function without(data: Data, field: string): Data {
  return mapped(data, (value, name) => (name === field ? undefined : value))
}

function isEmpty(value: unknown): boolean {
  return Array.isArray(value) && value.length === 0
}
