import t from 'tap'
import { assertPage } from '../../../../test/support/documented-page.ts'
import { ConfigResource } from '../../src/index.ts'
import { brokerConfigs } from '../../src/operations/configs/broker-configs.ts'
import type { ConfigDefinitions } from '../../src/operations/configs/config-type.ts'
import { explainConfig } from '../../src/operations/configs/explain-config.ts'
import { clientMetricsConfigs, groupConfigs } from '../../src/operations/configs/group-configs.ts'
import { topicConfigs } from '../../src/operations/configs/topic-configs.ts'

/** A table of what the sources say. */
function tableOf(definitions: ConfigDefinitions): string {
  const rows = Array.from(definitions)
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, { type, default: fallback, values, synonyms }]) => {
      const followed = synonyms.map(([synonym]) => `\`${synonym}\``).join(', ')
      return [
        `\`${name}\``,
        type,
        fallback === null || fallback === '' ? '–' : `\`${fallback}\``,
        values,
        followed,
      ]
    })
  const hasFollowed = rows.some((row) => row[4] !== '')
  const head = ['Config', 'Type', 'Default', 'Values', 'Broker config']
  return [head, head.map(() => '---'), ...rows]
    .map((row) => `| ${row.slice(0, hasFollowed ? 5 : 4).join(' | ')} |`)
    .join('\n')
}

/** One row for each reason why configs of a kind have no effect. */
function rowsWithoutEffect(kind: string, resourceType: number, definitions: ConfigDefinitions): string {
  const ignored = [...definitions.keys()].toSorted().flatMap((name) => {
    const { warning } = explainConfig({ resourceType, resourceName: '' }, name)
    return warning === undefined ? [] : [{ name, reason: warning.split('no effect: ')[1]! }]
  })
  return Array.from(
    Map.groupBy(ignored, ({ reason }) => reason),
    ([reason, same]) =>
      `| ${kind} | ${same.map(({ name }) => `\`${name}\``).join(', ')} | ${reason[0]!.toUpperCase()}${reason.slice(1)} |`,
  ).join('\n')
}

const reference = `# Topic, broker and group configs

The configs that \`incrementalAlterConfigs\` accepts, as in Apache Kafka 4.1. The controller stores all of them, but [some have no effect](#configs-without-effect). Generated from the sources by \`REWRITE=1 node packages/controller/test/configs/reference.test.ts\`.

## Topics

A topic that does not set a config inherits the first listed broker config that is set cluster-wide, or else the default.

${tableOf(topicConfigs)}

## Brokers

For one broker, or for all of them under an empty name. Other names are stored without validation. Unless it is set, \`default.replication.factor\` is the number of registered brokers, at most 3. A new cluster has \`min.insync.replicas\` set to 2.

${tableOf(brokerConfigs)}

## Groups

${tableOf(groupConfigs)}

## Client metrics subscriptions

${tableOf(clientMetricsConfigs)}

## Configs without effect

These are accepted so that Kafka's tools and provisioners work. The \`quorate\` commands and \`startKafka\` warn when one is set. Kafka's protocol has no warnings, so a broker logs one instead, and DescribeConfigs says "No effect" in the config's documentation.

| Of | Configs | Why |
| --- | --- | --- |
${rowsWithoutEffect('Topic', ConfigResource.topic, topicConfigs)}
${rowsWithoutEffect('Broker', ConfigResource.broker, brokerConfigs)}
${rowsWithoutEffect('Group', ConfigResource.group, groupConfigs)}
${rowsWithoutEffect('Client metrics', ConfigResource.clientMetrics, clientMetricsConfigs)}
| Broker | Any name that is not listed above | There are no broker plugins |
| One broker | Every config other than the four \`max.connection\` limits and the [throttle rates](../kafka/replication.md#throttles) | It applies only when it is set for the whole cluster |
| Topic, broker | \`max.message.bytes\` and \`message.max.bytes\` above 8 MiB | Larger batches are refused |
`

t.test('the config reference matches the sources', async (t) => {
  assertPage(t, 'reference/configs.md', reference)
})
