import { type ConfigDefinition, type ConfigDefinitions, itemsOf, list, text, whole } from './config-type.ts'

const session = whole('INT', 45_000, 45_000, 60_000)
const heartbeat = whole('INT', 5_000, 5_000, 15_000)

/** Where a group starts reading. `by_duration:` is followed by an ISO 8601 duration. */
const offsetReset: ConfigDefinition = {
  ...text('latest'),
  values: 'earliest, latest, by_duration:PnDTnHnMn.nS',
  check: (value) =>
    /^(?:earliest|latest|by_duration:\+?P(?=\d|T\d)(?:\d+D)?(?:T(?=\d)(?:\d+H)?(?:\d+M)?(?:\d+(?:\.\d{1,9})?S)?)?)$/i.test(
      value.trim(),
    )
      ? undefined
      : `must be earliest, latest or by_duration:PnDTnHnMn.nS, got '${value}'`,
}

/** Kafka 4.1's group configs, within the default bounds of its brokers. */
export const groupConfigs: ConfigDefinitions = new Map([
  ['consumer.heartbeat.interval.ms', heartbeat],
  ['consumer.session.timeout.ms', session],
  ['share.auto.offset.reset', offsetReset],
  ['share.heartbeat.interval.ms', heartbeat],
  ['share.isolation.level', text('read_uncommitted', ['read_committed', 'read_uncommitted'])],
  ['share.record.lock.duration.ms', whole('INT', 30_000, 15_000, 60_000)],
  ['share.session.timeout.ms', session],
  ['streams.heartbeat.interval.ms', heartbeat],
  ['streams.num.standby.replicas', whole('INT', 0, 0, 2)],
  ['streams.session.timeout.ms', session],
])

/** Which clients a subscription is for: each item is one of these names, `=`, and a regular expression. */
const match: ConfigDefinition = {
  ...list(''),
  values: 'name=pattern, for names such as client_id',
  check: (value) => {
    const wrong = itemsOf(value).find((item) => !isMatch(item))
    return wrong === undefined ? undefined : `must be a list of name=pattern, got '${wrong}'`
  },
}

const matched =
  /^(?:client_(?:instance_id|id|software_name|software_version|source_address|source_port))\s*=(?<pattern>[^=]+)$/

function isMatch(item: string): boolean {
  const pattern = matched.exec(item)?.groups?.['pattern']
  if (pattern === undefined) return false
  try {
    return new RegExp(pattern.trim()) instanceof RegExp
  } catch {
    return false
  }
}

/** The configs of a client metrics subscription (KIP-714). */
export const clientMetricsConfigs: ConfigDefinitions = new Map([
  ['interval.ms', whole('INT', 300_000, 100, 3_600_000)],
  ['match', match],
  ['metrics', list('')],
])
