import { spawnSync } from 'node:child_process'
import { defineCampaign } from '../../runner/campaign.ts'
import { integer, seedFlag, UsageError } from '../../runner/flags.ts'
import { requireKafkaJars } from '../java.ts'
import { runCompacted } from './campaign.ts'

export const kafkaCompacted = defineCampaign({
  name: 'kafka --compacted',
  help: `Reads compacted topics with kafka-go, sarama, kafkajs, librdkafka and the Java client.
Needs Go 1.27, kcat, Java 25 and Maven. Fails if a client fails, fetches in a busy loop, or does not get exactly the last
record of every key.`,
  flags: { rounds: integer(3, 'rounds of writes and compaction'), seed: seedFlag },
  async run(options) {
    const missing = ['go', 'kcat'].filter((program) => spawnSync(program, ['-h']).error !== undefined)
    if (missing.length > 0) throw new UsageError(`install ${missing.join(' and ')} first`)
    requireKafkaJars()
    const { reads, violations } = await runCompacted(options)
    return { figures: { 'topics read in full': reads }, violations }
  },
})
