import type { SeededRandom } from '@quorate/base/testing'
import type { ControllerSettings } from '../../src/operations/settings.ts'
import type { Line } from './kafka.ts'
import { throttledLine } from './throttled-line.ts'

/** How Kafka's controller is configured for a sequence. */
export interface Setup {
  readonly arguments: readonly string[]
  /** The operations that it is asked. @default all */
  readonly only?: RegExp
  /** What becomes of each request. @default it stays */
  readonly adapt?: (line: Line, random: SeededRandom) => Line
}

const usual: readonly Setup[] = [
  { arguments: [] },
  { arguments: ['min.insync.replicas=2'] },
  { arguments: ['eligible.leader.replicas.version=0'] },
  { arguments: ['eligible.leader.replicas.version=0', 'min.insync.replicas=2'] },
]

const throttled: Setup = {
  arguments: ['throttling=true', 'super.users=User:ANONYMOUS;User:alice;User:bob'],
  only: /^registerBroker|Heartbeat|Topics|createPartitions|Quotas/,
  adapt: throttledLine,
}

/** What forbids something, with the same in our settings. The policies are those of ControllerOracle.java. */
const restrictions: Readonly<Record<string, ControllerSettings>> = {
  'delete.topic.enable=false': { deleteTopicEnable: false },
  'delegation.token.secret.key=': { tokenSecret: '' },
  'policies=true': {
    createTopicPolicy: ({ name }) => (name === 'b' ? 'not this name' : undefined),
    alterConfigPolicy: ({ configs }) =>
      [...configs].some(([name, value]) => name.endsWith('.ms') && value !== null)
        ? 'not this config'
        : undefined,
  },
}

/**
 * Of twenty sequences one makes topics grow while brokers come and go, one has all restrictions, one quotas that take effect,
 * and one a metadata.version that is too old for what it is asked.
 */
export function setupOf(seed: number): Setup {
  if (seed % 20 === 18) return { arguments: Object.keys(restrictions) }
  if (seed % 20 === 19)
    return { arguments: ['metadata.version=3.3-IV3'], only: /Controller|Scram|Token|Acls|Quotas/ }
  if (seed % 20 === 17) return { arguments: [], only: /Broker|create(Topics|Partitions)/ }
  if (seed % 20 === 16) return throttled
  return usual[seed % usual.length]!
}

/** What our controller has to be told where Kafka's has these arguments; the rest it reads in Kafka's first records. */
export function settingsOf(given: readonly string[]): ControllerSettings {
  return Object.assign({}, ...given.map((argument) => restrictions[argument])) as ControllerSettings
}
