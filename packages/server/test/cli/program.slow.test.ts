// Virtual time.
// Own process: it changes the environment.
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { freePort } from '@quorate/base/testing'
import t, { type Test } from 'tap'
import { runProgram } from '../../src/cli/program.ts'
import type { ReadyMessage } from '../../src/cli/terminal.ts'
import { singleNode } from './single-node.ts'

/** What one run of the program wrote, as it writes it. */
interface Output {
  readonly lines: string[]
  readonly failures: string[]
}

interface Invocation extends Output {
  readonly messages: readonly ReadyMessage[]
  /** Resolves when a node says that it can do its part. */
  readonly ready: Promise<void>
  readonly exitCode: Promise<number>
  /** Resolves with the first line that has `text` in it. */
  line(text: string): Promise<string>
  readonly stop: () => void
}

function invoke(...argv: readonly string[]): Invocation {
  const stop = new AbortController()
  const output: Output = { lines: [], failures: [] }
  const messages: ReadyMessage[] = []
  const { promise: ready, resolve: isReady } = Promise.withResolvers<void>()
  const waiting = new Set<() => void>()
  const terminal = {
    print: (line: string) => {
      output.lines.push(line)
      for (const look of waiting) look()
    },
    writeLog: () => undefined,
    announce: (message: ReadyMessage) => {
      messages.push(message)
      isReady()
    },
    interactive: false,
    signal: stop.signal,
  }
  return {
    ...output,
    messages,
    ready,
    exitCode: runProgram(argv, terminal, (line) => output.failures.push(line)),
    line: (text) =>
      new Promise((resolve) => {
        const look = (): void => {
          const found = output.lines.find((line) => line.includes(text))
          if (found === undefined) return
          waiting.delete(look)
          resolve(found)
        }
        waiting.add(look)
        look()
      }),
    stop: () => stop.abort(new Error('stopped by the test')),
  }
}

async function succeeds(t: Test, ...argv: readonly string[]): Promise<readonly string[]> {
  const { exitCode, failures, lines } = invoke(...argv)
  t.equal(await exitCode, 0, argv.join(' '))
  t.strictSame(failures, [])
  return lines
}

async function fails(t: Test, what: RegExp, ...argv: readonly string[]): Promise<readonly string[]> {
  const { exitCode, failures, lines } = invoke(...argv)
  t.equal(await exitCode, failures[0]?.startsWith('error USAGE: ') ? 2 : 1, argv.join(' '))
  t.equal(failures.length, 1)
  t.match(failures[0], what)
  return lines
}

t.test('help and version go to standard output and end with 0', async (t) => {
  t.match((await succeeds(t, '--help')).join('\n'), /Usage: quorate/)
  t.match((await succeeds(t, '--version')).join(''), /^\d+\.\d+\.\d+$/)
  t.match((await succeeds(t, 'random-uuid')).join(''), /^[A-Za-z0-9_][A-Za-z0-9_-]{21}$/)
})

t.test('one node is a whole cluster, and the program talks to it', async (t) => {
  const port = await freePort()
  const directory = t.testdir({
    'node.yaml': singleNode(port, 'logLevel: silent'),
  })
  const config = join(directory, 'node.yaml')
  const bootstrap = ['--bootstrap', `127.0.0.1:1,127.0.0.1:${port}`]

  await fails(t, /^error CLUSTER_ID_MISSING: /, 'format', '--config', config)
  const formatted = await succeeds(t, 'format', '--config', config, '--cluster-id', 'one-node')
  t.match(formatted, [/^formatted .*data \(node 1, cluster one-node, directory /])
  const again = await succeeds(
    t,
    'format',
    '--config',
    config,
    '--cluster-id',
    'one-node',
    '--ignore-formatted',
  )
  t.match(again, [/^already formatted: /])

  const node = invoke('start', '--config', config)
  t.teardown(node.stop)
  await node.ready
  const watch = invoke('watch', ...bootstrap)
  t.teardown(watch.stop)
  t.match(await watch.line('brokers'), /brokers 1, topics 0, partitions 0$/)

  t.test('topics are created, described and deleted', async (t) => {
    const shape = ['--partitions', '2', '--replication-factor', '1']
    const configs = ['--config', 'retention.ms=1000', '--config', 'cleanup.policy=compact,delete']
    const created = await succeeds(t, 'topics', 'create', 'orders', ...shape, ...configs, ...bootstrap)
    t.strictSame(created, ['created orders (partitions 2, replication factor 1)'])
    t.match(await watch.line('TopicRecord'), /orders/)
    t.match(
      await watch.line('partitionId=1'),
      /PartitionRecord +topic=orders .*replicas=\[1\] isr=\[1\] leader=1/,
    )

    await fails(
      t,
      /^error TOPIC_ALREADY_EXISTS: the topic "orders"/,
      'topics',
      'create',
      'orders',
      ...bootstrap,
    )
    await fails(t, /^error INVALID_TOPIC_EXCEPTION: the topic "a b"/, 'topics', 'create', 'a b', ...bootstrap)
    const wide = ['wide', '--replication-factor', '2', ...bootstrap]
    await fails(
      t,
      /^error INVALID_REPLICATION_FACTOR: .*Lower the replication factor/,
      'topics',
      'create',
      ...wide,
    )
    const odd = ['odd', '--replication-factor', '1', '--config', 'retention=1', ...bootstrap]
    await fails(t, /^error INVALID_CONFIG: /, 'topics', 'create', ...odd)

    const topics = await succeeds(t, 'describe', 'topics', ...bootstrap)
    t.match(topics[1], /^orders +2 +1 +0 +0 +cleanup\.policy=compact,delete retention\.ms=1000$/)
    const partitions = await succeeds(t, 'describe', 'partitions', 'orders', '--json', ...bootstrap)
    t.match(JSON.parse(partitions.join('')), [
      { topic: 'orders', partitionId: 0, leader: 1, replicas: [1], isr: [1] },
      { topic: 'orders', partitionId: 1, leader: 1, replicas: [1], isr: [1] },
    ])
    await fails(
      t,
      /^error UNKNOWN_TOPIC_OR_PARTITION: topic none does not exist\./,
      'describe',
      'topics',
      'none',
      ...bootstrap,
    )

    t.strictSame(await succeeds(t, 'topics', 'delete', 'orders', ...bootstrap), ['deleted orders'])
    t.match(await watch.line('RemoveTopic'), /orders/)
    await fails(t, /^error UNKNOWN_TOPIC_OR_PARTITION: /, 'topics', 'delete', 'orders', ...bootstrap)
  })

  t.test('a file of topics is applied once, and again without effect', async (t) => {
    const file = join(directory, 'topics.yaml')
    const resource = (name: string, partitions: number, replicas = 1): string =>
      `---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\nmetadata: { name: ${name} }\n` +
      `spec: { partitions: ${partitions}, replicas: ${replicas}, config: { retention.ms: 5 } }\n`
    await writeFile(file, resource('a', 1) + resource('b', 2))
    const apply = ['topics', 'apply', file, ...bootstrap]
    t.match(await succeeds(t, ...apply), [/^create +a: partitions 1/, /^create +b/, /^2 to create/, 'done'])
    t.match(await succeeds(t, ...apply), [/^0 to create, 0 to change, 0 to delete, 2 unchanged$/])

    await writeFile(file, resource('a', 3) + resource('b', 1) + resource('c', 1) + '---\nkind: KafkaUser\n')
    const lines = await fails(t, /^error TOPICS_DIFFER: topic "b" .* 2 partitions/, ...apply)
    t.match(lines, [
      /^create +c/,
      /^change +a: partitions 1 to 3$/,
      /^cannot +b/,
      /^skipped +1 KafkaUser$/,
      /^1 to create, 1 to change/,
      'done',
    ])

    await writeFile(file, resource('d', 1) + resource('e', 1, 9) + resource('f', 1, 9))
    await fails(t, /^error INVALID_REPLICATION_FACTOR: topic e: .*\(and 1 more was refused\)/, ...apply)
    const names = JSON.parse((await succeeds(t, 'describe', 'topics', '--json', ...bootstrap)).join('')) as {
      name: string
    }[]
    t.strictSame(
      names.map(({ name }) => name),
      ['a', 'b', 'c'],
      'one bad topic, and none of the file is created',
    )
    const late = invoke('watch', ...bootstrap)
    await late.line('topics')
    t.match(late.lines[0], /brokers 1, topics 3, partitions 6$/, 'watch begins with what there is')
    late.stop()
    t.equal(await late.exitCode, 0)
  })

  t.test('--bootstrap-server is the same option, and the variable BOOTSTRAP is its default', async (t) => {
    const expected = ['a', 'b', 'c']
    const address = `127.0.0.1:${port}`
    t.strictSame(await succeeds(t, 'topics', 'list', '--bootstrap-server', address), expected)
    await fails(t, /^error USAGE: .*--bootstrap/, 'topics', 'list')
    process.env['BOOTSTRAP'] = address
    t.teardown(() => delete process.env['BOOTSTRAP'])
    t.strictSame(await succeeds(t, 'topics', 'list'), expected)
    await fails(t, /^error STORE_UNREACHABLE: /, 'topics', 'list', '--bootstrap', '127.0.0.1:1')
  })

  t.test('the cluster is described as tables and as JSON', async (t) => {
    const [cluster] = await succeeds(t, 'describe', ...bootstrap)
    t.match(cluster, /^cluster +one-node$/m)
    t.match(cluster, /^active controller +1$/m)
    t.match(cluster, /^brokers +1 of 1 unfenced$/m)
    t.match(cluster, /^leaderless +0$/m)
    const [quorum] = await succeeds(t, 'describe', 'quorum', ...bootstrap)
    t.match(quorum, /^epoch \d+, leader 1, voters: 1, none may fail$/m)
    t.match(quorum, new RegExp(`^ +1 +leader +0 +0 ms ago +127\\.0\\.0\\.1:${port} +[0-9a-f]{32}$`, 'm'))
    const [brokers] = await succeeds(t, 'describe', 'brokers', ...bootstrap)
    t.match(brokers, new RegExp(`^ +1 +unfenced +127\\.0\\.0\\.1:${port} +\\d+ +\\d+ +\\d+ +\\d+$`, 'm'))
    const json = JSON.parse(
      (await succeeds(t, 'describe', 'cluster', '--json', ...bootstrap)).join(''),
    ) as object
    t.match(json, {
      clusterId: 'one-node',
      brokers: [{ brokerId: 1, fenced: false }],
      quorum: { leaderId: 1 },
    })
    await fails(
      t,
      /^error USAGE: describe brokers takes no names/,
      'describe',
      'brokers',
      'orders',
      ...bootstrap,
    )
  })

  t.test('watch and start end with 0 when they are asked to', async (t) => {
    watch.stop()
    t.equal(await watch.exitCode, 0)
    node.stop()
    t.equal(await node.exitCode, 0)
    t.strictSame(node.messages, [{ type: 'ready', nodeId: 1, address: `127.0.0.1:${port}` }])
  })
})
