import assert from 'node:assert/strict'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually, outputOf } from '@quorate/testkit'
import type { ProcessCluster } from '../cluster.ts'
import { toolArguments } from '../java.ts'
import { preparePython } from './python.ts'

/** A running cluster of four brokers, of which 1 to 3 are controllers. */
export interface Target {
  readonly cluster: ProcessCluster
  readonly bootstrap: string
  /** Holds the nodes' files, and the input files of the tools. */
  readonly directory: string
}

const numbers = (from: number, to: number): number[] =>
  Array.from({ length: to - from }, (_, at) => from + at)

/** Runs a tool, and checks its output. Several tools report a failure only there. */
export function toolOf({ bootstrap }: Target, tool: string) {
  return async (args: string, expected = /^/, input = ''): Promise<string> => {
    const words = ['--bootstrap-server', bootstrap, ...args.split(' ')]
    const output = await outputOf(['java', ...toolArguments(tool, words)], input)
    assert.ok(
      expected.test(output) && !/Exception|ERROR|Error/.test(output),
      `${tool} ${args}\nexpected ${expected}, but got:\n${output}`,
    )
    return output
  }
}

export async function jsonFile({ directory }: Target, name: string, value: object): Promise<string> {
  await writeFile(join(directory, name), JSON.stringify({ version: 1, ...value }))
  return join(directory, name)
}

/** The checks by name. They are independent of each other, and throw if one fails. */
export const checks: Readonly<Record<string, (target: Target) => Promise<void>>> = {
  async python({ bootstrap }) {
    const output = await outputOf([preparePython(), join(import.meta.dirname, 'python-client.py'), bootstrap])
    assert.equal(output, `${numbers(0, 100).join(' ')}\n${numbers(100, 110).join(' ')}\n`)
  },

  // The console consumer prints a notice before its records, so their patterns match from any line.
  async groups(target) {
    const groups = toolOf(target, 'consumer.group.ConsumerGroupCommand')
    const consume = (expected: readonly number[]) =>
      toolOf(target, 'consumer.ConsoleConsumer')(
        `--topic java --group java --from-beginning --max-messages ${expected.length}`,
        new RegExp(`^${expected.join('\n')}\nProcessed`, 'm'),
      )
    await toolOf(target, 'ConsoleProducer')(
      '--topic java --compression-codec zstd',
      /^/,
      numbers(0, 100).join('\n'),
    )
    await consume(numbers(0, 60))
    await groups('--list --state', /^java +Empty/m)
    await groups('--describe --group java', /^java +java +0 +60 +100 +40 /m)
    await consume(numbers(60, 100))
    await groups('--reset-offsets --group java --topic java --shift-by -5 --execute', /^java +java +0 +95/m)
    await consume(numbers(95, 100))
    await groups('--delete-offsets --group java --topic java', /Successful/)
    await groups('--delete --group java', /was successful/)
    const file = await jsonFile(target, 'delete.json', {
      partitions: [{ topic: 'java', partition: 0, offset: 10 }],
    })
    await toolOf(target, 'DeleteRecordsCommand')(`--offset-json-file ${file}`, /low_watermark: 10/)
    await toolOf(target, 'GetOffsetShell')('--topic java --time earliest', /^java:0:10$/m)
  },

  async topics(target) {
    const topics = toolOf(target, 'TopicCommand')
    await topics(
      '--create --topic orders --partitions 3 --replication-factor 3 --config retention.ms=1000000',
      /Created/,
    )
    await topics('--alter --topic orders --partitions 5')
    await topics(
      '--describe --topic orders',
      /PartitionCount: 5\s+ReplicationFactor: 3.*retention.ms=1000000[^]*Partition: 4/,
    )
    await topics('--list', /^orders$/m)
    await topics('--delete --topic orders')
    await assert.rejects(topics('--describe --topic orders'), /does not exist/)
  },

  async configs(target) {
    const configs = toolOf(target, 'ConfigCommand')
    await toolOf(target, 'TopicCommand')('--create --topic configured')
    for (const [entity, change, shown] of [
      ['--topic configured', 'cleanup.policy=[compact,delete]', /cleanup.policy=compact,delete/],
      ['--broker-defaults', 'log.retention.ms=86400000', /log.retention.ms=86400000/],
      ['--broker 4', 'log.cleaner.threads=2', /log.cleaner.threads=2/],
      ['--user alice', 'producer_byte_rate=1024', /producer_byte_rate=1024/],
      ['--user bob', 'SCRAM-SHA-512=[password=secret]', /SCRAM-SHA-512=iterations=4096/],
    ] as const) {
      await configs(`--alter ${entity} --add-config ${change}`, /Completed/)
      await configs(`--describe ${entity}`, shown)
    }
    await configs('--alter --topic configured --delete-config cleanup.policy', /Completed/)
    await configs('--describe --broker 4 --all', /auto.create.topics.enable=true [^]*node.id=4 /)
    await configs('--describe --topic configured --all', /cleanup.policy=delete /)
  },

  async acls(target) {
    const acls = toolOf(target, 'AclCommand')
    const rule = '--allow-principal User:alice --consumer --topic orders --group billing'
    await acls(`--add ${rule}`)
    await acls('--list --topic orders', /principal=User:alice, host=\*, operation=READ, permissionType=ALLOW/)
    await acls(`--remove --force ${rule}`)
    assert.doesNotMatch(await acls('--list'), /alice/)
  },

  async reassignments(target) {
    const reassign = toolOf(target, 'reassign.ReassignPartitionsCommand')
    const topics = toolOf(target, 'TopicCommand')
    await topics('--create --topic moved --replica-assignment 1:2')
    await toolOf(target, 'ConsoleProducer')('--topic moved', /^/, 'a\nb\n')
    const wanted = await jsonFile(target, 'topics.json', { topics: [{ topic: 'moved' }] })
    await reassign(
      `--generate --topics-to-move-json-file ${wanted} --broker-list 3,4`,
      /Proposed[^]*\[(3,4|4,3)]/,
    )
    const plan = await jsonFile(target, 'plan.json', {
      partitions: [{ topic: 'moved', partition: 0, replicas: [4, 3] }],
    })
    await reassign(`--execute --reassignment-json-file ${plan} --throttle 50000000`, /Successfully started/)
    await eventually('the reassignment ends', async () => /No partition/.test(await reassign('--list')))
    await reassign(`--verify --reassignment-json-file ${plan}`, /moved-0 is completed[^]*Clearing/)
    await toolOf(target, 'LeaderElectionCommand')('--election-type preferred --topic moved --partition 0')
    await topics('--describe --topic moved', /Leader: 4\s+Replicas: 4,3/)
    await toolOf(target, 'consumer.ConsoleConsumer')(
      '--topic moved --from-beginning --max-messages 2',
      /^a\nb\n/m,
    )
    await toolOf(target, 'LogDirsCommand')(
      '--describe --topic-list moved --broker-list 4',
      /"moved-0","size":[1-9]/,
    )
  },

  async quorum(target) {
    const quorum = toolOf(target, 'MetadataQuorumCommand')
    await quorum(
      'describe --status',
      /LeaderId:\s+[123][^]*CurrentVoters:.*"id": 3[^]*CurrentObservers:.*"id": 4/,
    )
    await quorum('describe --replication --human-readable', /Leader[^]*Follower[^]*Observer/)
    const identity = await readFile(join(target.directory, 'node-3.data', 'meta.properties'), 'utf8')
    const directoryId = /^directory\.id=(.+)$/m.exec(identity)![1]
    await quorum(`remove-controller --controller-id 3 --controller-directory-id=${directoryId}`, /Removed/)
    await eventually('node 3 observes', async () =>
      /Observers:.*"id": 3/.test(await quorum('describe --status')),
    )
    await quorum(`--command-config ${join(target.directory, 'node-3.properties')} add-controller`, /Added/)
    await quorum('describe --status', /CurrentVoters:.*"id": 3/)
    await toolOf(target, 'FeatureCommand')('describe', /metadata\.version/)
    await toolOf(target, 'BrokerApiVersionsCommand')('--command-config /dev/null', /Produce\(0\): 0 to 12/)
  },
}
