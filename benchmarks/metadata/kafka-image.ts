import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { compileClasses, prepareKafkaJars } from '../../torture/kafka/java.ts'
import { scratchDirectory } from '../kafka/scratch.ts'
import { isInstalled } from '../report/installed.ts'
import type { JobCosts } from '../report/job-costs.ts'

/** What Apache Kafka's image came to. */
export interface KafkaImage {
  /** Of memory, by partition. */
  readonly bytes: number
  readonly recordsPerSecond: number
  /** One change. */
  readonly p50Us: number
  readonly p99Us: number
  /** Of the processor, from the image to records that are not encoded. */
  readonly snapshotSeconds: number
}

/** Measures Kafka's image of so many topics with ten partitions each. @returns undefined if there is no Java */
export function measureKafkaImage(topics: number): Promise<KafkaImage | undefined> {
  return run('KafkaImage', topics)
}

/** Kafka's side of the benchmark "fold", with so many partitions in each topic. @returns undefined if there is no Java */
export function measureKafkaFold(partitions: number): Promise<JobCosts | undefined> {
  return run('KafkaFold', partitions)
}

async function run<Result>(name: string, size: number): Promise<Result | undefined> {
  const peer = { peer: 'Apache Kafka', needs: 'JDK 25 or newer and Maven' }
  if (!isInstalled('javac', peer) || !prepareKafkaJars()) return undefined
  using classes = scratchDirectory()
  const program = join(import.meta.dirname, '..', 'peers', 'kafka', `${name}.java`)
  const options = [
    '-Xmx4g',
    '-Dorg.slf4j.simpleLogger.defaultLogLevel=off',
    '-cp',
    compileClasses(classes.path, [program]),
  ]
  const { stdout } = await promisify(execFile)('java', [...options, name, String(size)])
  return JSON.parse(stdout) as Result
}
