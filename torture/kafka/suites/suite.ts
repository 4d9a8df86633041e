import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { delimiter, join } from 'node:path'

export type Properties = Readonly<Record<string, number | string>>
export type Outcome = 'passed' | 'failed' | 'skipped'

/** One process, which runs one or more tests. */
export interface Job {
  readonly name: string
  readonly command: readonly string[]
  readonly cwd: string
  readonly env: Readonly<Record<string, string>>
}

/** A client's own tests, which need a cluster of three brokers. */
export interface Suite {
  /** Broker settings that the tests assume. */
  properties(directory: string): Promise<Properties>
  /** How many jobs may run at once. */
  readonly concurrency: number
  /** Downloads and builds the tests, unless they are cached. */
  install(): void
  /** Prepares the cluster. Lists the longest jobs first. */
  jobs(brokers: readonly string[], directory: string): Promise<readonly Job[]>
  /** The tests that a job's output reports. */
  outcomes(output: string): Iterable<readonly [test: string, outcome: Outcome]>
}

export const cache = join(homedir(), '.cache', 'quorate', 'client-suites')

/** Without the workspace's Node.js, which has no headers to build an addon with. */
export const systemPath = process.env['PATH']!.split(delimiter)
  .filter((directory) => !directory.includes('node_modules'))
  .join(delimiter)

/** Runs `build` in an empty `directory`, unless an earlier call completed. */
export function buildOnce(directory: string, build: () => void): void {
  const marker = join(directory, 'complete')
  if (existsSync(marker)) return
  process.stderr.write(`building ${directory}\n`)
  rmSync(directory, { recursive: true, force: true })
  mkdirSync(directory, { recursive: true })
  build()
  writeFileSync(marker, '')
}

/** Runs a build step at the lowest priority. @returns its standard output */
export function buildStep(cwd: string, ...command: readonly string[]): string {
  const env = { ...process.env, PATH: systemPath }
  return execFileSync('nice', ['-n', '19', ...command], { cwd, env, encoding: 'utf8', maxBuffer: 2 ** 28 })
}
