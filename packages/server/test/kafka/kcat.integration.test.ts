import { execFile, spawn, spawnSync } from 'node:child_process'
import { createInterface } from 'node:readline'
import { promisify } from 'node:util'
import { compressions, readBatchHeader } from '@quorate/kafka-protocol'
import { AlterClientQuotas, Fetch, Produce } from '@quorate/kafka-protocol/messages'
import t from 'tap'
import { startKafka } from '../../src/embedded/index.ts'
import { batchOf, fetchValues } from './support/requests.ts'
import { wireClient } from './support/wire-client.ts'

const isMissing = spawnSync('kcat', ['-V']).error !== undefined
if (isMissing && process.env['QUORATE_REQUIRE_PROGRAMS'] === '1') throw new Error('kcat is not installed')
const skip = isMissing && 'kcat is not installed'

async function kcat(brokers: readonly string[], args: string, input = ''): Promise<string[]> {
  const run = promisify(execFile)('kcat', ['-b', brokers.join(), '-q', ...args.split(' ')])
  run.child.stdin!.end(input)
  return (await run).stdout.split('\n').filter((line) => line !== '')
}

const lines = (prefix: string) => Array.from({ length: 50 }, (_, index) => `${prefix} record ${index}`)

t.test('kcat produces with every codec, consumes in a group, and resumes', { skip }, async (t) => {
  await using kafka = await startKafka({ brokers: 3, topics: ['t'] })
  const run = (args: string, input?: string) => kcat(kafka.bootstrapServers, args, input)
  for (const codec of compressions)
    await run(
      `-P -t t -X compression.codec=${codec} -X enable.idempotence=true -X linger.ms=100`,
      lines(codec).join('\n'),
    )
  const consume = (count: number) =>
    run(
      `-G g -X auto.offset.reset=earliest -X partition.assignment.strategy=cooperative-sticky -c ${count} t`,
    )
  t.same(await consume(250), compressions.flatMap(lines))
  await run('-P -t t', 'last')
  t.same(await consume(1), ['last'])

  using client = await wireClient(kafka.brokers[kafka.leaderOf('t')! - 1]!.address)
  const partitions = compressions.map((_, index) => ({ fetchOffset: 50 * index + 25, partitionMaxBytes: 1 }))
  for (const [index, partition] of partitions.entries()) {
    const { responses } = await client.request(
      Fetch,
      { topics: [{ topic: 't', partitions: [partition] }] },
      12,
    )
    t.equal(readBatchHeader(responses[0]!.partitions[0]!.records!).compression, compressions[index])
  }
})

t.test('kcat logs in with PLAIN and SCRAM', { skip }, async (t) => {
  await using kafka = await startKafka({ users: { alice: 'wonderland' }, topics: ['t'] })
  const mechanisms = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512']
  const login =
    '-X security.protocol=SASL_PLAINTEXT -X sasl.username=alice -X sasl.password=wonderland -X sasl.mechanism='
  for (const mechanism of mechanisms)
    await kcat(kafka.bootstrapServers, `${login}${mechanism} -P -t t`, mechanism)
  t.same(await kcat(kafka.bootstrapServers, `${login}PLAIN -C -t t -c 3`), mechanisms)
})

t.test('under a quota, kcat advances on each of 2 to 10 partitions', { skip }, async (t) => {
  const topics = Array.from({ length: 9 }, (_, index) => ({ name: `t${index + 2}`, partitions: index + 2 }))
  await using kafka = await startKafka({ topics })
  using client = await wireClient(kafka.bootstrapServers[0]!)
  const entity = [{ entityType: 'client-id', entityName: null }]
  await client.request(AlterClientQuotas, {
    entries: [{ entity, ops: [{ key: 'consumer_byte_rate', value: 1_000 }] }],
  })
  // Each response has one batch, which costs a second of the quota. Every second request is therefore throttled.
  const records = batchOf(['x'.repeat(930)])
  const consume = async ({ name, partitions }: (typeof topics)[number]): Promise<number> => {
    const partitionData = Array.from({ length: 50 * partitions }, (_, at) => ({
      index: at % partitions,
      records,
    }))
    await client.request(Produce, { acks: -1, timeoutMs: 30_000, topicData: [{ name, partitionData }] })
    using burst = await wireClient(kafka.bootstrapServers[0]!, name)
    await fetchValues(burst, name)
    const settings = `-X client.id=${name} -X message.max.bytes=1000 -X fetch.max.bytes=1000`
    const args = `-b ${kafka.bootstrapServers[0]} -q -u -C -t ${name} -o 0 -c ${4 * partitions} -f %p\\n ${settings}`
    using child = spawn('kcat', args.split(' '), { stdio: ['ignore', 'pipe', 'inherit'] })
    const advanced = new Set<string>()
    for await (const partition of createInterface(child.stdout))
      if (advanced.add(partition).size === partitions) break
    return advanced.size
  }
  t.same(
    await Promise.all(topics.map(consume)),
    topics.map(({ partitions }) => partitions),
  )
})
