import { isDeepStrictEqual } from 'node:util'
import type { Image } from '@quorate/store'
import type { Controller } from '../../src/definition.ts'
import type { Partition } from '../../src/state/partition.ts'
import type { KafkaAnswer } from './kafka.ts'

/** Kafka's controller has come upon a fault of its own: from here on, nothing can be compared. */
export class KafkaFault extends Error {}

/**
 * @throws KafkaFault if it gave up its leadership, does not know what to answer, or writes that -1 led last: that is what it
 * does when a partition without a leader loses a replica
 */
export function assertAnswered({ faults = [], records, response }: KafkaAnswer): void {
  const [fault] = faults
  if (fault !== undefined)
    throw new KafkaFault(fault.replace(/^.*Exception: /, '').replaceAll(/[\w-]{22}/g, 'ID'))
  if (records.some(({ data }) => isDeepStrictEqual(data['lastKnownElr'], [-1])))
    throw new KafkaFault('nobody is said to have led last')
  if (JSON.stringify(response)?.includes('UNKNOWN_SERVER_ERROR')) throw new KafkaFault('UNKNOWN_SERVER_ERROR')
}

/**
 * A replica that was removed stays eligible to lead: when it is added again, it leads with an empty log.
 *
 * @throws KafkaFault
 */
export function assertEligible({ eligibleLeaderReplicas, replicas }: Partition): void {
  if (!eligibleLeaderReplicas.every((id) => replicas.includes(id)))
    throw new KafkaFault('somebody is eligible to lead without a replica')
}

/**
 * A broker that was told to go is fenced a second time when its session ends. Nothing follows from that, unless eligible leaders
 * were turned on in between: its partitions then change although it did not.
 *
 * @throws KafkaFault
 */
export function assertFencedOnce(
  { task, records }: KafkaAnswer,
  { brokers }: Pick<Image<Controller>, 'brokers'>,
): void {
  if (task !== 'maybeFenceStaleBroker' || records.length < 2) return
  const isAgain = records.some(
    ({ type, data }) =>
      type === 'BROKER_REGISTRATION_CHANGE_RECORD' && brokers.get(Number(data['brokerId']))?.fenced === true,
  )
  if (isAgain) throw new KafkaFault('a broker that has gone is fenced again, and its partitions change')
}
