import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { Tally } from './campaign.ts'
import type { Campaign } from './campaign.ts'
import { judgeCrashOfAll } from './judge.ts'
import type { LogsVerdict } from './judge.ts'
import { emptyState } from './model.ts'
import type { LogState } from './model.ts'
import { makeOrigin } from './origin.ts'
import type { Origin } from './origin.ts'
import { environmentOf, failureOf, Reader, startWriter } from './processes.ts'
import type { Writer } from './processes.ts'
import { seededRandom } from '../random.ts'
import type { Random } from '../random.ts'
import {
  acknowledgedIn,
  historiesOf,
  randomCompactions,
  randomLimits,
  readJournal,
  tasksFor,
} from './scenario.ts'
import type { RunRequest } from './writer-protocol.ts'

const roundsWithSameLogs = 12
const mostAnswers = 80

/** SIGKILL while logs open or are written to: the same logs a dozen times, then new ones. */
export const kill: Campaign = async (options) => {
  const { rounds, seed, logs = 1, directory, fault, report } = options
  const random = seededRandom(seed)
  const origin = await makeOrigin(options, random)
  const tally = new Tally(report)
  const environment = environmentOf(options)
  await using reader = new Reader(directory, origin, environment)
  // Half of a round is the time that a process needs to start: the next one does while this one works.
  let standby = startWriter(directory, fault, environment)
  try {
    let tested: TestedLogs | undefined
    for (let round = 0; round < rounds; round += 1) {
      await using writer = await standby
      standby = startWriter(directory, fault, environment)
      if (tested === undefined || round % (origin?.isFormat1 === true ? 2 : roundsWithSameLogs) === 0)
        tested = await makeLogs(writer, directory, round, origin ?? logs, tested)
      const verdict = await killOnce(writer, reader, tested, random, tally)
      tally.verdict(verdict, `--kill, seed ${seed}, round ${round}, left in ${tested.path}`)
      tested = 'states' in verdict ? { ...tested, states: verdict.states, openingMs: undefined } : undefined
    }
  } finally {
    await (await standby).kill()
  }
  return [tally.row('kill', 'process')]
}

/** The logs that are killed, and what they hold. */
interface TestedLogs {
  readonly path: string
  readonly journal: string
  readonly states: readonly LogState[]
  /** About how long the next opening takes, if it migrates. */
  readonly openingMs?: number | undefined
}

/** Makes logs in the place of those `before`, which are removed unless something was found there. */
async function makeLogs(
  writer: Writer,
  directory: string,
  round: number,
  logs: number | Origin,
  before: TestedLogs | undefined,
): Promise<TestedLogs> {
  if (before !== undefined) rmSync(join(before.path, '..'), { recursive: true })
  const folder = join(directory, `kill-${round}`)
  mkdirSync(folder)
  const [path, journal] = [join(folder, 'log'), join(folder, 'journal')]
  if (typeof logs !== 'number') {
    logs.copyTo(path)
    const openingMs = logs.isFormat1 ? await migrationMs(writer, logs, folder) : undefined
    return { path, journal, states: logs.states, openingMs }
  }
  await writer.call('create', { path, journal, logs })
  return { path, journal, states: Array.from({ length: logs }, () => emptyState) }
}

const migrations = new WeakMap<Origin, number>()

/** How long this machine takes to migrate `origin`, measured once, so that kills fall into every phase. */
async function migrationMs(writer: Writer, origin: Origin, folder: string): Promise<number> {
  const known = migrations.get(origin)
  if (known !== undefined) return known
  const path = join(folder, 'trial')
  origin.copyTo(path)
  const startMs = performance.now()
  await writer.call('open', { path, limits: {}, logs: origin.states.length })
  const ms = Math.ceil(performance.now() - startMs)
  await writer.call('close')
  migrations.set(origin, ms)
  return ms
}

async function killOnce(
  writer: Writer,
  reader: Reader,
  { path, journal, states, openingMs }: TestedLogs,
  random: Random,
  tally: Tally,
): Promise<LogsVerdict> {
  writeFileSync(journal, '')
  const run = { journal, tasks: tasksFor(states, random), callers: random.between(1, 8) }
  const died = await killWhileRunning(writer, path, run, random, openingMs)
  const histories = historiesOf(run.tasks, readJournal(journal), run.callers)
  tally.acknowledged(acknowledgedIn(histories))
  const maxReadBytes = random.pick([1, 2000, 1024 * 1024])
  if (died !== undefined) return { violation: 'refused', what: died }
  const expected = histories.map(({ after }) => after)
  return judgeCrashOfAll(await reader.read(path, expected, { maxReadBytes }), histories)
}

/** @returns what ended the process, if it was not us */
async function killWhileRunning(
  writer: Writer,
  path: string,
  run: Pick<RunRequest, 'journal' | 'tasks' | 'callers'>,
  random: Random,
  longestMs: number | undefined,
): Promise<string | undefined> {
  const limits = randomLimits(random)
  const whileOpening = random.chance(longestMs === undefined ? 20 : 90)
  const answerAfter = random.between(1, mostAnswers)
  const [openingMs, runningMs] = [random.between(0, longestMs ?? 15), random.between(0, 4)]
  try {
    const opening = writer.call('open', { path, limits, logs: run.tasks.length })
    opening.catch(() => undefined)
    if (whileOpening) await delay(openingMs)
    else {
      const opened = await opening
      if (opened.failure !== undefined) return `opening: ${opened.failure}`
      const answer = await writer.call('run', {
        ...run,
        maxSteps: Infinity,
        answerAfter,
        compactEvery: randomCompactions(random),
      })
      if (answer.failure !== undefined) return `writing: ${answer.failure}`
      await delay(runningMs)
    }
  } catch (error) {
    return failureOf(writer, error)
  }
  await writer.kill()
  const { signal, said } = writer.exit!
  return signal === 'SIGKILL' ? undefined : `the process ended by itself: ${said}`
}
