/** Runs the campaign that a command line names. Results go to standard output, and everything else to standard error. */
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { inspect } from 'node:util'
import type { Campaign, Row } from './campaign.ts'
import {
  type Arguments,
  findCampaign,
  formatValues,
  helpOf,
  overviewOf,
  readArguments,
} from './command-line.ts'
import { UsageError } from './flags.ts'
import { formatTables } from './tables.ts'

/** Where the runner writes lines. */
export interface Output {
  readonly print: (line: string) => void
  readonly report: (line: string) => void
}

const maxPrintedViolations = 50

/** Runs a command line, and ends the process with its exit code. @param command - the words before `args`, for the help */
export async function main(
  command: string,
  campaigns: readonly Campaign[],
  args = process.argv.slice(2),
): Promise<never> {
  // A signal would otherwise skip the exit handlers, which unmount disks and kill children.
  process.on('SIGINT', () => process.exit(130))
  process.on('SIGTERM', () => process.exit(143))
  const exitCode = await runCommandLine(command, campaigns, args, {
    print: (line) => void process.stdout.write(`${line}\n`),
    report: (line) => void process.stderr.write(`${line}\n`),
  })
  for (const stream of [process.stdout, process.stderr])
    await new Promise((flushed) => stream.write('', flushed))
  // After a violation or a crash, a campaign's clients may still be retrying.
  process.exit(exitCode)
}

/** @returns the exit code: 1 after a bad command line, a violation or a crash */
export async function runCommandLine(
  command: string,
  campaigns: readonly Campaign[],
  args: readonly string[],
  output: Output,
): Promise<number> {
  const campaign = findCampaign(campaigns, args)
  if (campaign === undefined) {
    const overview = overviewOf(command, campaigns)
    if (args[0] === '--help') output.print(overview)
    else output.report(`missing or unknown campaign\n\n${overview}`)
    return args[0] === '--help' ? 0 : 1
  }
  try {
    const parsed = readArguments(campaign, args.slice(1))
    if (!parsed.help) return (await runInDirectory(campaign, parsed, output)) ? 0 : 1
    output.print(helpOf(command, campaign))
    return 0
  } catch (error) {
    if (error instanceof UsageError) output.report(`${error.message}\n\n${helpOf(command, campaign)}`)
    else output.report(`${campaign.name} crashed: ${inspect(error)}`)
    return 1
  }
}

/** @returns whether the campaign passed @throws the campaign's error */
async function runInDirectory(campaign: Campaign, parsed: Arguments, output: Output): Promise<boolean> {
  const { report } = output
  for (const flag of parsed.ignoredFlags) report(`${flag} has no effect on ${campaign.name}`)
  const parent = resolve(parsed.directory)
  mkdirSync(parent, { recursive: true })
  const directory = mkdtempSync(join(parent, 'quorate-torture-'))
  // Both are printed first, because an uncaught error or a signal ends the process without another line.
  report(`${campaign.name}:${formatValues(campaign.flags, parsed.values)}`)
  report(`after a failure, the files of this run remain in ${directory}`)
  let hasPassed = false
  try {
    const violations = await runAndPrint(campaign, parsed, directory, output)
    hasPassed = violations.length === 0
    if (hasPassed) report('no violations')
    else reportViolations(violations, directory, output)
    return hasPassed
  } finally {
    const isEmpty = readdirSync(directory).length === 0
    if (isEmpty || (hasPassed && campaign.keepsDirectory !== true)) rmSync(directory, { recursive: true })
    else report(`the files of this run are in ${directory}`)
  }
}

/** @returns the violations */
async function runAndPrint(
  campaign: Campaign,
  { values, operands, json }: Arguments,
  directory: string,
  { print, report }: Output,
): Promise<readonly string[]> {
  const rows: Row[] = []
  const addRow = (row: Row): void => {
    if (json) print(JSON.stringify({ ...values, ...row }))
    else rows.push(row)
  }
  try {
    const { figures, violations } = await campaign.run({ ...values, directory, operands, report, addRow })
    if (figures !== undefined) addRow({ ...figures, violations: violations.length })
    return violations
  } finally {
    for (const table of formatTables(rows)) print(table)
  }
}

function reportViolations(violations: readonly string[], directory: string, { report }: Output): void {
  for (const violation of [...new Set(violations)].slice(0, maxPrintedViolations)) report(violation)
  writeFileSync(join(directory, 'violations.txt'), `${violations.join('\n')}\n`)
  report(`violations: ${violations.length}, all listed in violations.txt`)
}
