import t from 'tap'
import { assertPage } from '../../../../test/support/documented-page.ts'
import { brokerConfigs } from '../../src/operations/configs/broker-configs.ts'
import type { ConfigDefinitions } from '../../src/operations/configs/config-type.ts'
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

const reference = `# Topic, broker and group configs

The configs that \`incrementalAlterConfigs\` accepts, as in Apache Kafka 4.1. The controller stores all of them; [Replication and storage](../replication.md#retention-and-compaction) lists those that brokers apply. Generated from the sources by \`REWRITE=1 node packages/controller/test/configs/reference.test.ts\`.

## Topics

A topic that does not set a config inherits the first listed broker config that is set cluster-wide, or else the default.

${tableOf(topicConfigs)}

## Brokers

For one broker, or for all of them under an empty name. Other names are stored without validation, for broker plugins.

${tableOf(brokerConfigs)}

## Groups

${tableOf(groupConfigs)}

## Client metrics subscriptions

${tableOf(clientMetricsConfigs)}
`

t.test('the config reference matches the sources', async (t) => {
  assertPage(t, 'reference/configs.md', reference)
})
