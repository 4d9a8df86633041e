import { execFileSync, spawnSync } from 'node:child_process'
import { hash } from 'node:crypto'
import { cpSync, existsSync, mkdirSync, readFileSync, renameSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { UsageError } from '../runner/flags.ts'

const cache = join(homedir(), '.cache', 'quorate', 'kafka-tools')
const pom = join(import.meta.dirname, 'java', 'pom.xml')
/** A change of the dependencies gets a new directory. */
const jars = join(cache, `jars-${hash('sha256', readFileSync(pom)).slice(0, 8)}`)

/** Whether Apache Kafka's broker and tools can run. The first call downloads them with Maven. Says what is missing otherwise. */
export function prepareKafkaJars(): boolean {
  const needed = existsSync(jars) ? ['java'] : ['java', 'mvn']
  const missing = needed.find((program) => spawnSync(program, ['-version']).error !== undefined)
  if (missing !== undefined) {
    process.stderr.write(
      `skipping Kafka's tools: ${missing} was not found; install JDK 25 or newer and Maven\n`,
    )
    return false
  }
  if (existsSync(jars)) return true
  mkdirSync(cache, { recursive: true })
  cpSync(pom, join(cache, 'pom.xml'))
  const goal = ['-q', '-B', 'dependency:copy-dependencies', '-DoutputDirectory=incomplete']
  execFileSync('mvn', goal, { cwd: cache, stdio: ['ignore', 2, 2] })
  renameSync(join(cache, 'incomplete'), jars)
  return true
}

/** Like {@link prepareKafkaJars}, for a campaign that cannot run without them. @throws UsageError */
export function requireKafkaJars(): void {
  if (!prepareKafkaJars()) throw new UsageError('this campaign needs JDK 25 or newer and Maven')
}

/** The arguments of `java` that precede a class of Kafka. */
export function javaOptions(...more: readonly string[]): string[] {
  // Kafka's compressors and RocksDB load native libraries. The JVM would warn of that in the output that the checks compare.
  return [
    '-Xmx1g',
    '--enable-native-access=ALL-UNNAMED',
    '-Dorg.slf4j.simpleLogger.defaultLogLevel=error',
    ...more,
    '-cp',
    join(jars, '*'),
  ]
}

/** The arguments of `java` for a tool whose speed does not matter, such as `TopicCommand`. They save CPU time at the start. */
export function toolArguments(tool: string, args: readonly string[]): string[] {
  const options = javaOptions('-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC')
  return [...options, tool.startsWith('kafka.') ? tool : `org.apache.kafka.tools.${tool}`, ...args]
}

/** Compiles programs that use Kafka's classes into `directory`. @returns their class path */
export function compileClasses(directory: string, sources: readonly string[]): string {
  execFileSync('javac', ['--release', '25', '-cp', join(jars, '*'), '-d', directory, ...sources])
  return `${join(jars, '*')}:${directory}`
}

/** Like {@link compileClasses}, for programs whose speed does not matter. @returns the command that runs them, without the class */
export function compileJava(
  directory: string,
  sources: readonly string[],
  ...more: readonly string[]
): string[] {
  const options = javaOptions('-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', ...more)
  return ['java', ...options.slice(0, -1), compileClasses(directory, sources)]
}
