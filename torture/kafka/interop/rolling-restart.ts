import assert from 'node:assert/strict'
import { closeSync, openSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { eventually, launch, outputOf, terminate } from '@quorate/testkit'
import { withAdmin } from '../cluster.ts'
import { compileJava } from '../java.ts'
import type { Target } from './checks.ts'
import { patience } from './programs.ts'
import { preparePython } from './python.ts'

const topic = 'rolling'
const partitions = 12
const sources = join(import.meta.dirname, 'rolling-restart')
const logsSessions = '-Dorg.slf4j.simpleLogger.log.org.apache.kafka.clients.FetchSessionHandler=debug'
/** Each reader logs this when a broker has continued its session. */
const sessionLine = /sent an incremental fetch response .*for session/g

/** The clients that use fetch sessions read transactions with `read_committed`, while each node restarts in turn. */
export async function rollingRestart(target: Target): Promise<void> {
  const { cluster, directory } = target
  const java = [...compileJava(directory, [join(sources, 'Rolling.java')], logsSessions), 'Rolling']
  const commands = { java: [...java, 'read'], ...(await otherReaders(directory)) }
  const topics = [{ topic, numPartitions: partitions, replicationFactor: 3 }]
  await withAdmin(cluster.brokers, (admin) => admin.createTopics({ topics, waitForLeaders: false }))
  const writer = start(target, 'writer', [...java, 'write'])
  const readers = Object.entries(commands).map(([name, command]) => start(target, name, command))
  const untilRead = async (count: number): Promise<void> => {
    for (const { name, values, child } of [writer, ...readers]) {
      await eventually(
        `${name} has ${count} records`,
        () => values.length >= count || child.exitCode !== null,
        patience,
      )
      assert.ok(values.length >= count, `${name} has ended; see rolling-${name}.log`)
    }
  }
  const readInSessions = async (): Promise<void> => {
    const before = readers.map(({ sessionFetches }) => sessionFetches())
    await untilRead(writer.values.length + 2 * partitions)
    for (const [index, { name, sessionFetches }] of readers.entries())
      await eventually(`${name} fetches in a session`, () => sessionFetches() > before[index]!)
  }
  try {
    await readInSessions()
    for (const id of cluster.ids) {
      await terminate(cluster.process(id), 'SIGTERM')
      cluster.start([id])
      await cluster.settled()
      await readInSessions()
    }
    writer.child.stdin!.end('\n')
    await eventually('the writer ends', () => writer.child.stdout!.readableEnded, patience)
    await untilRead(writer.values.length)
    for (const { name, values } of readers)
      assert.deepEqual({ [name]: byPartition(values) }, { [name]: byPartition(writer.values) })
  } finally {
    await Promise.all([writer, ...readers].map(({ child }) => terminate(child)))
  }
}

async function otherReaders(directory: string): Promise<Record<string, readonly string[]>> {
  const franzGo = join(directory, 'franz-go')
  await outputOf(['go', 'build', '-o', franzGo, '.'], '', { cwd: join(sources, 'go') })
  return { 'franz-go': [franzGo], python: [preparePython(), join(sources, 'reader.py')] }
}

function start({ bootstrap, directory }: Target, name: string, command: readonly string[]) {
  const path = join(directory, `rolling-${name}.log`)
  const log = openSync(path, 'a')
  const child = launch([...command, bootstrap, topic, String(partitions)], { stdio: ['pipe', 'pipe', log] })
  closeSync(log)
  const values: number[] = []
  createInterface(child.stdout!).on('line', (line) => values.push(Number(line)))
  const sessionFetches = (): number => readFileSync(path, 'utf8').match(sessionLine)?.length ?? 0
  return { name, child, values, sessionFetches }
}

function byPartition(values: readonly number[]): Map<number, number[]> {
  return Map.groupBy(values, (value) => value % partitions)
}
