import { defineCampaign } from '../runner/campaign.ts'
import { ignored, integer, seedFlag, text, toggle } from '../runner/flags.ts'
import { runCampaign } from './campaign.ts'
import { runDamagedJournals } from './damaged-journal.ts'
import { requireKafkaJars } from './java.ts'
import { runPowerCuts } from './power-cuts.ts'
import { runTransactions } from './transactions/campaign.ts'

const flags = { seconds: integer(60, 'how long faults are injected'), seed: seedFlag }

export const kafka = defineCampaign({
  name: 'kafka',
  help: `Kills, pauses and wipes brokers, and fills and damages their disks, under Java producers and consumers.
Needs Java 25 and Maven. Fails if a record is lost, duplicated or reordered, a committed offset goes back, or the
cluster does not recover.`,
  flags,
  async run(options) {
    requireKafkaJars()
    return runCampaign(options)
  },
})

export const kafkaTransactions = defineCampaign({
  name: 'kafka --transactions',
  help: `Kills, pauses and wipes brokers under transactional producers and a KIP-848 group.
Needs Java 25 and Maven. Fails after an aborted read, a lost write, a torn transaction, a duplicate, a stuck last stable
offset, or two owners of a partition.`,
  flags: { ...flags, apacheKafka: toggle('runs the workload against Apache Kafka') },
  async run(options) {
    requireKafkaJars()
    return runTransactions(options, options.apacheKafka)
  },
})

export const kafkaPowerCuts = defineCampaign({
  name: 'kafka --power-cuts',
  help: `Crashes all brokers during writes, and keeps one away.
Fails if an acknowledged record is lost, if a disk counts as an older copy, or if a partition with enough intact replicas gets no leader.`,
  flags: {
    ...flags,
    previous: text('FILE', undefined, 'the program of the last release, which some brokers run'),
  },
  run: (options) => runPowerCuts(options, options.previous),
})

export const kafkaDamagedJournal = defineCampaign({
  name: 'kafka --damaged-journal',
  help: `Crashes all brokers, damages one journal, and restarts them in every order.
Fails if a committed record is lost.`,
  flags: { ...flags, seconds: ignored(60) },
  run: runDamagedJournals,
})
