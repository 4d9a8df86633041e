import { randomInt } from 'node:crypto'
import { availableParallelism } from 'node:os'
import { systemClock } from '@quorate/base'
import { Command, InvalidArgumentError, Option } from 'commander'
import { type NetworkPartitionName, networkPartitions } from './brokers/network-partitions.ts'
import { plantedBugs } from './planted/catalogue.ts'
import { type BugSearch, searchAll } from './planted/search.ts'
import { reachNames } from './reach.ts'
import { runCampaign } from './runs/campaign.ts'
import { checkDeterminism } from './runs/determinism.ts'
import { type ApplicationName, applications, type FailedSeed } from './runs/run.ts'
import { runScenario } from './scenario/scenario.ts'
import { traceHeading } from './trace.ts'

interface Options {
  readonly seed?: number
  readonly seeds: number
  readonly first?: number
  readonly hours?: number
  readonly reach: number
  readonly determinism?: number
  readonly planted?: string | true
  readonly jobs: number
  readonly store?: true
  readonly sharedLog?: true
  readonly coordination?: true
  readonly fleet?: true
  readonly cluster?: true
  readonly records?: true
  readonly transactions?: true
  readonly liar?: true
  readonly partition?: NetworkPartitionName
}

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

const program = new Command('sim')
  .description(
    'Simulate clusters of the real code under virtual time, inject faults, and check invariants after every event.',
  )
  .option('--seeds <count>', 'number of seeds to run', number, 100)
  .option('--first <seed>', 'the first seed (default: a random one; 1 with --planted)', count)
  .option('--hours <hours>', 'run seeds until this many cluster-hours are simulated', number)
  .option(
    '--jobs <count>',
    'seeds to run, or injected bugs to search for, in parallel (default: one per processor)',
    count,
    availableParallelism(),
  )
  .option('--store', 'simulate stores instead of registers')
  .option('--shared-log', 'simulate stores on a shared log, with and without `listen`')
  .option('--coordination', 'simulate coordination: locks, leader election and configuration')
  .option('--fleet', 'simulate a fleet, and clients that follow its rows')
  .option('--cluster', 'simulate controllers and brokers')
  .option('--records', 'simulate controllers and brokers with records, producers and consumers')
  .option('--transactions', "simulate brokers with Kafka's transactions and a KIP-848 group")
  .option('--liar', "alter one node's messages, then clone or roll back a voter's disk")
  .addOption(
    new Option('--partition <name>', 'with --cluster or --records: inject only this network partition')
      .choices(Object.keys(networkPartitions))
      .implies({ cluster: true }),
  )
  .option('--reach <count>', 'minimum count of each coverage event for the campaign to pass', number)
  .option('--seed <seed>', 'run one seed and print every event', number)
  .option('--determinism <count>', 'run this many seeds twice and compare the traces', number)
  .option(
    '--planted [name]',
    'inject each known bug, or those whose name contains this text, and run seeds until it is detected',
  )
  .action(async () => {
    const options = program.opts<Options>()
    const isSound = await choose(options)
    process.exitCode = isSound ? 0 : 1
  })

/** The kind of application that runs on the nodes. */
function kindOf({
  cluster,
  coordination,
  fleet,
  liar,
  records,
  sharedLog,
  store,
  transactions,
}: Options): keyof typeof reachNames {
  if (transactions) return 'transactions'
  if (records) return 'records'
  if (sharedLog) return 'shared-log'
  if (liar) return 'liar'
  if (cluster) return 'brokers'
  if (fleet) return 'fleet'
  if (coordination) return 'instances'
  return store ? 'stores' : 'registers'
}

function choose(options: Options): Promise<boolean> {
  const { partition, records } = options
  const application: ApplicationName =
    records && partition ? `records-${partition}` : (partition ?? kindOf(options))
  if (options.seed !== undefined) return showOne(options.seed, application)
  if (options.determinism !== undefined)
    return showDeterminism(chooseFirstSeed(options), options.determinism, application)
  if (options.planted !== undefined) return showPlanted(options)
  return showCampaign(options, application)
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

async function showCampaign(options: Options, application: ApplicationName): Promise<boolean> {
  const { seeds, hours, reach: limit, jobs } = options
  const first = chooseFirstSeed(options)
  const names = reachNames[kindOf(options)]
  const goal = hours === undefined ? { seeds } : { hours }
  const tell = ({ seed, message }: FailedSeed): void => print(`seed ${seed}: ${message}`)
  const result = await runCampaign({ firstSeed: first, ...goal }, tell, jobs, application)
  for (const name of names) print(`${name.padEnd(26)}${String(result.reach[name]).padStart(12)}`)
  print(`${'first seed'.padEnd(26)}${String(first).padStart(12)}`)
  print(`${'seeds'.padEnd(26)}${String(result.seeds).padStart(12)}`)
  print(`${'events'.padEnd(26)}${String(result.events).padStart(12)}`)
  print(`${'cluster-hours'.padEnd(26)}${result.hours.toFixed(1).padStart(12)}`)
  print(`${'CPU seconds'.padEnd(26)}${(process.cpuUsage().user / 1e6).toFixed(0).padStart(12)}`)
  print(`${'violations'.padEnd(26)}${String(result.violations).padStart(12)}`)
  const tooRare = limit === undefined ? [] : names.filter((name) => result.reach[name] < limit)
  for (const name of tooRare) print(`${name} happened fewer than ${limit} times`)
  return result.violations === 0 && tooRare.length === 0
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
