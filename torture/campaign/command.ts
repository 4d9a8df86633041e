import { randomInt } from 'node:crypto'
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { printRows } from '../rows.ts'

/** What a campaign against a cluster needs. */
export interface CampaignOptions {
  readonly nodes: number
  readonly minutes: number
  /** What keeps the log, where that can be chosen. @default 'quorum' */
  readonly log?: string
  /** The release to upgrade from: a commit, or a directory with an installed checkout. */
  readonly from?: string | undefined
  /** Repeats the calls and the faults; when exactly they meet is up to the machine. */
  readonly seed: number
  /** Takes the data of the nodes, what they print, and the history of what went wrong. */
  readonly directory: string
  /** Takes a line for each violation. */
  readonly report: (line: string) => void
}

/** What is shown of a campaign. */
export interface Summary {
  readonly rows: Readonly<Record<string, number>>
  /** Something was broken that must not be: the directory is kept. */
  readonly hasViolations: boolean
  /** Less than was promised, though nothing is broken. */
  readonly isPoor?: boolean
}

/**
 * Runs a campaign as the command line wants it, and prints its rows. Sets the exit code 1 if anything was wrong.
 *
 * @param logs - what can keep the log
 */
export async function runCommand(
  name: string,
  campaign: (options: CampaignOptions) => Promise<Summary>,
  logs: readonly string[] = ['quorum'],
  defaultMinutes = 10,
): Promise<void> {
  const { values } = parseArgs({
    allowPositionals: true,
    options: {
      minutes: { type: 'string', default: String(defaultMinutes) },
      from: { type: 'string' },
      nodes: { type: 'string', default: '3' },
      log: { type: 'string', default: 'quorum' },
      seed: { type: 'string', default: String(randomInt(1, 2 ** 31)) },
      json: { type: 'boolean', default: false },
      directory: { type: 'string', default: tmpdir() },
    },
  })
  const [minutes, nodes, seed] = [Number(values.minutes), Number(values.nodes), Number(values.seed)]
  if (!(minutes > 0)) fail('--minutes must be above 0')
  if (!Number.isInteger(nodes) || nodes < 1) fail('--nodes must be a positive integer')
  if (!Number.isInteger(seed)) fail('--seed must be an integer')
  const { log } = values
  if (!logs.includes(log)) fail(`--log must be one of: ${logs.join(', ')}`)
  mkdirSync(resolve(values.directory), { recursive: true })
  const directory = mkdtempSync(join(resolve(values.directory), 'quorate-torture-'))

  process.stderr.write(`${name}: ${nodes} nodes, ${minutes} minutes, seed ${seed}\n`)
  const report = (line: string): void => void process.stderr.write(`${line}\n`)
  const { rows, hasViolations, isPoor } = await campaign({
    nodes,
    minutes,
    log,
    from: values.from,
    seed,
    directory,
    report,
  })
  printRows(rows, values.json ? { nodes, minutes, log, seed } : undefined)
  if (hasViolations) process.stderr.write(`the files of this run are in ${directory}\n`)
  else rmSync(directory, { recursive: true })
  if (hasViolations || isPoor === true) process.exitCode = 1
}

function fail(message: string): never {
  process.stderr.write(`${message}\n`)
  process.exit(1)
}
