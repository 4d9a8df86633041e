import type { Controller } from '@quorate/controller'
import type { RecordOf } from '@quorate/store'
import { Unpackr } from 'msgpackr'
import { z } from 'zod'

const brokerIds = z.array(z.int())
const registration = { brokerId: z.int(), brokerEpoch: z.int() }
const partition = { topicId: z.string(), partitionId: z.int() }

/** A record of release 0.1: its type number, its version and its fields. */
function entry<const Type extends number, Fields extends z.ZodRawShape>(type: Type, fields: Fields) {
  return z.tuple([z.literal(type), z.literal(0), z.object(fields)])
}

const oldRecord = z.union([
  entry(3, {
    ...partition,
    replicas: brokerIds,
    isr: brokerIds,
    leader: z.int(),
    leaderEpoch: z.int(),
    partitionEpoch: z.int(),
  }),
  entry(5, { ...partition, isr: brokerIds.optional(), leader: z.int().optional() }),
  entry(2, { topicId: z.string(), name: z.string() }),
  entry(4, {
    resourceType: z.int(),
    resourceName: z.string(),
    name: z.string(),
    value: z.string().nullable(),
  }),
  entry(9, { topicId: z.string() }),
  entry(0, {
    ...registration,
    incarnationId: z.string(),
    endpoints: z.array(z.object({ name: z.string(), host: z.string(), port: z.int() })),
    rack: z.string().optional(),
    fenced: z.boolean(),
    inControlledShutdown: z.boolean(),
  }),
  entry(17, {
    ...registration,
    fenced: z.boolean().optional(),
    inControlledShutdown: z.boolean().optional(),
  }),
  entry(1, registration),
])
const oldPayload = z.tuple([z.literal(0), z.array(oldRecord)])
const unpackr = new Unpackr({ useRecords: false, mapsAsObjects: true })

/**
 * The records that precede the first old one. Every voter must derive the same, so they never follow today's defaults.
 * Eligible leader replicas stay off, as after a Kafka upgrade: old partitions without a leader have no last known leader.
 */
export function firstRecords(clusterId: string): RecordOf<Controller>[] {
  return [
    { type: 'clusterId', set: clusterId },
    { type: 'features', set: { name: 'metadata.version', featureLevel: 27 } },
    { type: 'features', set: { name: 'group.version', featureLevel: 1 } },
    { type: 'features', set: { name: 'transaction.version', featureLevel: 2 } },
  ]
}

/**
 * Translates a payload of release 0.1, record for record.
 *
 * @param offset - the store offset of the first record
 * @throws if the payload holds anything but the metadata records of that release
 */
export function translatePayload(payload: Uint8Array, offset: number): RecordOf<Controller>[] {
  const [, records] = oldPayload.parse(unpackr.unpack(payload))
  return records.map((record, index) => translate(record, offset + index))
}

function translate([type, , fields]: z.output<typeof oldRecord>, offset: number): RecordOf<Controller> {
  switch (type) {
    case 0: {
      const { endpoints, rack = null, ...broker } = fields
      const endPoints = endpoints.map(({ name, host, port }) => ({ name, host, port, securityProtocol: 0 }))
      // The broker reports its features and log directories when it registers again.
      const added = { features: [], logDirs: [], registeredAt: offset }
      return { type: 'brokers', set: { ...broker, ...added, endPoints, rack } }
    }
    case 1:
      return { type: 'UnregisterBroker', data: fields }
    case 2:
      return { type: 'topics', set: fields }
    case 3: {
      const replicas = { removingReplicas: [], addingReplicas: [], eligibleLeaderReplicas: [] }
      const added = { ...replicas, directories: [], lastKnownElr: [], leaderRecoveryState: 0 }
      return { type: 'partitions', set: { ...fields, ...added } }
    }
    case 4: {
      const { resourceType, resourceName, name, value } = fields
      if (value === null) return { type: 'configs', delete: [resourceType, resourceName, name] }
      return { type: 'configs', set: { ...fields, value } }
    }
    case 5:
      return { type: 'PartitionChange', data: fields }
    case 9:
      return { type: 'RemoveTopic', data: fields }
    case 17:
      return { type: 'BrokerRegistrationChange', data: fields }
  }
}
