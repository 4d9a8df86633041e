import { randomInt } from 'node:crypto'
import { availableParallelism, constants } from 'node:os'
import { systemClock } from '@quorate/base'
import { Command, InvalidArgumentError, Option } from 'commander'
import { type NetworkPartitionName, networkPartitions } from './brokers/network-partitions.ts'
import { plantedBugs } from './planted/catalogue.ts'
import { type BugSearch, searchAll } from './planted/search.ts'
import { detailLines, failureLines, labelOf, progressLine, tableLines } from './runs/campaign-report.ts'
import { Campaign, type CampaignGoal } from './runs/campaign.ts'
import { checkDeterminism } from './runs/determinism.ts'
import { allModes, type Mode, modeFlags, type ModeName, modeOf } from './runs/modes.ts'
import { type ApplicationName, applications } from './runs/run.ts'
import { runScenario } from './scenario/scenario.ts'
import { traceHeading } from './trace.ts'

interface Options {
  readonly seed?: number
  readonly seeds: number
  readonly first?: number
  readonly hours?: number
  readonly minutes?: number
  readonly reach?: number
  readonly determinism?: number
  readonly planted?: string | true
  readonly jobs: number
  readonly all?: true
  readonly partition?: NetworkPartitionName
}

const progressIntervalMs = 10_000

const print = (line: string): void => void process.stdout.write(`${line}\n`)

process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  // The reader closed the pipe, as in `pnpm sim --seed 7 | head`.
  if (error.code === 'EPIPE') process.exit(0)
  throw error
})

function number(text: string): number {
  const value = Number(text)
  if (Number.isFinite(value) && value > 0) return value
  throw new InvalidArgumentError('Expected a positive number.')
}

function count(text: string): number {
  const value = number(text)
  if (Number.isInteger(value)) return value
  throw new InvalidArgumentError('Expected a positive integer.')
}

const modeOptions = Object.entries(modeFlags).map(([name, { flag, description }]) => ({
  name: name as ModeName,
  option: new Option(flag, description).conflicts('all').helpGroup('Modes (default: Raft):'),
}))

const program = new Command('sim')
  .description(
    'Simulate clusters of the real code under virtual time, inject faults, and check invariants after every event.',
  )
  .option('--seeds <count>', 'number of seeds to run', number, 100)
  .option('--first <seed>', 'the first seed (default: a random one; 1 with --planted)', count)
  .option('--hours <hours>', 'run seeds until this many cluster-hours are simulated', number)
  .addOption(
    new Option('--minutes <minutes>', 'start seeds for this many minutes of real time')
      .argParser(number)
      .conflicts(['seeds', 'hours', 'seed', 'determinism', 'planted']),
  )
  .option(
    '--jobs <count>',
    'seeds to run, or injected bugs to search for, in parallel (default: one per processor)',
    count,
    availableParallelism(),
  )
  .addOption(
    new Option(
      '--all',
      'run every mode; they share --minutes, and --seeds or --hours applies to each',
    ).conflicts(['partition', 'seed', 'determinism', 'planted']),
  )
  .addOption(
    new Option('--partition <name>', 'with --cluster or --records: inject only this network partition')
      .choices(Object.keys(networkPartitions))
      .implies({ cluster: true }),
  )
  .option('--reach <count>', 'minimum count of each coverage event for the campaign to pass', number)
  .option('--seed <seed>', 'run one seed and print every event', number)
  .option('--determinism <count>', 'run this many seeds twice and compare the traces', number)
  .addOption(
    new Option(
      '--planted [name]',
      'inject each known bug, or those whose name contains this text, and run seeds until it is detected',
    ).conflicts(['seed', 'determinism']),
  )
  .action(async () => {
    const options = program.opts<Options>()
    const isSound = await choose(options)
    process.exitCode ??= isSound ? 0 : 1
  })

for (const { option } of modeOptions) program.addOption(option)

function choose(options: Options): Promise<boolean> {
  const chosen = modeOptions.findLast(({ option }) => program.getOptionValue(option.attributeName()) === true)
  const mode = modeOf(chosen?.name ?? 'registers', options.partition)
  const { application } = mode
  if (options.seed !== undefined) return showOne(options.seed, application)
  if (options.determinism !== undefined)
    return showDeterminism(chooseFirstSeed(options), options.determinism, application)
  if (options.planted !== undefined) return showPlanted(options)
  return showCampaign(options, options.all ? allModes : [mode])
}

/** Seeds that have run before find nothing new, so the default is random. It is printed first, in case the run never ends. */
function chooseFirstSeed({ first = randomInt(1_000_000, 1_000_000_000) }: Options): number {
  print(`starting at seed ${first}`)
  return first
}

async function showOne(seed: number, application: ApplicationName): Promise<boolean> {
  print(traceHeading)
  try {
    const report = await runScenario(seed, { print, ...applications[application] })
    print(`seed ${seed}: ${report.profile}, ${report.events} events, hash ${report.traceHash}, no violation`)
    return true
  } catch (error) {
    print(`seed ${seed}: ${(error as Error).message}`)
    return false
  }
}

function goalOf({ minutes, hours, seeds }: Options): CampaignGoal {
  if (minutes !== undefined) return { minutes }
  return hours === undefined ? { seeds } : { hours }
}

async function showCampaign(options: Options, modes: readonly Mode[]): Promise<boolean> {
  // The listeners stay, because Ctrl-C arrives twice if pnpm forwards it.
  const interrupted = new Promise<NodeJS.Signals>((resolve) => {
    process.on('SIGINT', resolve).on('SIGTERM', resolve)
  })
  const firstSeed = chooseFirstSeed(options)
  const campaign = new Campaign({
    modes,
    firstSeed,
    goal: goalOf(options),
    jobs: options.jobs,
    onFailure: (mode, { seed, message }) =>
      print(`${options.all ? `${labelOf(mode)} ` : ''}seed ${seed}: ${message}`),
  })
  const { totals } = campaign
  const progress = (): string => progressLine(totals, campaign.elapsedMs)
  const timer = setInterval(() => process.stderr.write(`${progress()}\n`), progressIntervalMs)
  const signal = await Promise.race([interrupted, campaign.run().then(() => undefined)])
  clearInterval(timer)
  if (signal !== undefined) {
    campaign.stop()
    print(`interrupted after ${progress()}`)
    process.exitCode = 128 + constants.signals[signal]
  }
  const summary = options.all ? tableLines(totals) : detailLines(totals[0]!, firstSeed)
  const failures = failureLines(totals, options.reach)
  for (const line of [...summary, ...failures]) print(line)
  return failures.length === 0
}

async function showDeterminism(first: number, count: number, application: ApplicationName): Promise<boolean> {
  const differing = await checkDeterminism(first, count, application)
  for (const { seed, hashes } of differing) print(`seed ${seed}: ${hashes.join(' and ')}`)
  print(`${count} seeds from ${first} run twice, ${differing.length} differ`)
  return differing.length === 0
}

async function showPlanted({ planted, first = 1, seeds, jobs }: Options): Promise<boolean> {
  const wanted = typeof planted === 'string' ? planted : ''
  const bugs = plantedBugs.map(({ name }) => name).filter((name) => name.includes(wanted))
  if (bugs.length === 0) program.error(`no injected bug has "${wanted}" in its name`)
  let missed = 0
  const tell = ({ bug, seed, message, seconds }: BugSearch): void => {
    if (seed === undefined) missed += 1
    const found = seed === undefined ? 'NOT FOUND' : `seed ${seed}`
    print(`${bug.padEnd(66)}${found.padStart(10)}${seconds.toFixed(1).padStart(8)} s  ${message ?? ''}`)
  }
  await searchAll({ bugs, firstSeed: first, seeds: Math.max(seeds, 1_000), jobs, clock: systemClock }, tell)
  print(missed === 0 ? 'every injected bug was found' : `${missed} injected bugs were not found`)
  return missed === 0
}

await program.parseAsync()
