import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { CallError } from '@quorate/testkit'
import { Tally } from './campaign.ts'
import type { Campaign, Row } from './campaign.ts'
import type { Fault } from './faults.ts'
import { judgeCrashOfAll } from './judge.ts'
import type { LogsVerdict } from './judge.ts'
import { apply, emptyState } from './model.ts'
import type { LogState, Step } from './model.ts'
import { makeOrigin } from './origin.ts'
import type { Origin } from './origin.ts'
import { environmentOf, failureOf, probesOf, Reader, startWriter } from './processes.ts'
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
import type { KnownHistory } from './scenario.ts'
import { smallDisks } from './small-disk.ts'
import type { SmallDisk } from './small-disk.ts'

const roundsWithSameLogs = 4
const mostFreeBytes = 2 * 1024 * 1024
const keptFreeBytes = 1024 * 1024
/** More than any of the disks takes without compactions. */
const mostSteps = 5000
const stepsAfterwards = 20

/** What a round needs to know and may use. */
interface Round {
  readonly disk: SmallDisk
  readonly path: string
  readonly journal: string
  readonly create: boolean
  readonly database: boolean
  readonly origin: Origin | undefined
  readonly states: readonly LogState[]
  readonly reader: Reader
  readonly random: Random
}

/** What a round came to. */
interface Outcome {
  readonly acknowledged: number
  readonly verdict: LogsVerdict
}

/** The disk is full while logs are written to, at some byte of some file, and is freed. */
export const full: Campaign = async (options) => {
  const { rounds, seed, logs = 1, database = false, directory, fault, report } = options
  const random = seededRandom(seed)
  const origin = await makeOrigin(options, random)
  const disks = smallDisks(directory, 3 * (options.idleMebibytes ?? 0) + 2 * logs)
  const none = origin?.states ?? Array.from({ length: logs }, () => emptyState)
  const journal = join(directory, 'full-journal')
  const rows: Row[] = []
  const removeDisks = (): void => disks.forEach((disk) => disk.remove())
  // A mount outlives the process otherwise, also when somebody ends it.
  process.once('exit', removeDisks)
  await using reader = new Reader(directory, origin, environmentOf(options))
  try {
    for (const [index, disk] of disks.entries()) {
      const tally = new Tally(report)
      const share = Math.floor((rounds + index) / disks.length)
      let states: readonly LogState[] = none
      for (let round = 0; round < share; round += 1) {
        if (round % (origin?.isFormat1 === true ? 1 : roundsWithSameLogs) === 0) states = none
        const path = join(disk.folder, 'log', 'log')
        const create = states === none
        const { acknowledged, verdict } = await fillOnce(
          { disk, path, journal, create, database, origin, states, reader, random },
          fault,
        )
        tally.acknowledged(acknowledged)
        tally.verdict(verdict, `--full, seed ${seed}, round ${round} on ${disk.name}`)
        states = 'states' in verdict ? verdict.states : none
      }
      rows.push(tally.row('full', disk.name))
    }
  } finally {
    removeDisks()
    process.off('exit', removeDisks)
  }
  return rows
}

async function fillOnce(round: Round, fault: Fault | undefined): Promise<Outcome> {
  const { disk, path, journal, create, origin, states } = round
  if (create) {
    rmSync(join(path, '..'), { recursive: true, force: true })
    mkdirSync(join(path, '..'))
  }
  writeFileSync(journal, '')
  await using writer = await startWriter(dirname(journal), fault, environmentOf(round))
  try {
    if (create && origin === undefined) await writer.call('create', { path, journal, logs: states.length })
    else if (create) origin?.copyTo(path)
    if (create && origin?.isFormat1 === true) {
      const verdict = await fillWhileMigrating(writer, round, origin)
      if ('violation' in verdict) return { acknowledged: 0, verdict }
    }
    return await fillWhileRunning(writer, round)
  } catch (error) {
    // A writer that throws or ends by itself is a verdict on the log, not on the campaign.
    if (error instanceof CallError) return refused(await failureOf(writer, error))
    throw error
  } finally {
    disk.free(writer.pid)
  }
}

/** The migration may be refused or fail at any point. With room again, every log must be whole. */
async function fillWhileMigrating(writer: Writer, round: Round, { ballast }: Origin): Promise<LogsVerdict> {
  const { disk, path, states, reader, random } = round
  disk.fill(writer.pid, random.between(0, (2 * ballast + 2 * states.length) * 256 * 1024))
  const limits = { minFreeBytes: random.pick([0, 1]) }
  const { failure } = await writer.call('open', { path, limits, logs: states.length })
  if (failure === undefined) await writer.call('close')
  disk.free(writer.pid)
  if (failure !== undefined && failure !== 'LOG_IO' && failure !== 'LOG_DISK_FULL')
    return refused(`migrating on a full disk: ${failure}`).verdict
  const histories = states.map((start) => ({ start, steps: [], acknowledged: 0, begins: 0 }))
  return judgeCrashOfAll(await reader.read(path, states), histories)
}

async function fillWhileRunning(writer: Writer, round: Round): Promise<Outcome> {
  const { disk, path, journal, states, reader, random } = round
  const keepsFree = !round.database && random.chance(30)
  const minFreeBytes = keepsFree ? keptFreeBytes : 0
  const callers = keepsFree ? 1 : random.between(1, 8)
  const limits = { ...randomLimits(random), minFreeBytes }
  const opened = await writer.call('open', { path, limits, logs: states.length })
  if (opened.failure !== undefined) return refused(`opening: ${opened.failure}`)
  disk.fill(writer.pid, minFreeBytes + random.between(0, mostFreeBytes))
  // A log measures the free space once a second. Until then it would write into its reserve.
  if (keepsFree) await delay(1_100)
  const tasks = tasksFor(states, random)
  const run = { journal, tasks, callers, answerAfter: Infinity }
  const compactEvery = keepsFree ? undefined : randomCompactions(random)
  const { failure } = await writer.call('run', { ...run, maxSteps: mostSteps, compactEvery })
  const histories = historiesOf(tasks, readJournal(journal), callers)
  const acknowledged = acknowledgedIn(histories)
  const expected = histories.map(({ after }) => after)
  if (failure === 'LOG_DISK_FULL') return voteAndClose(writer, round, histories)
  // Compactions replace files, so a run can end before any file reaches the limit. Its writes must then be whole.
  if (failure === undefined && compactEvery !== undefined) {
    await writer.kill()
    disk.free(writer.pid)
    return { acknowledged, verdict: judgeCrashOfAll(await reader.read(path, expected), histories) }
  }
  if (failure !== 'LOG_FAILED') return refused(`the full disk ended the run with ${failure}`)
  if (round.database) return reopenOnlyLogs(writer, round, histories)

  // The logs must not believe the space that comes back.
  if (random.chance(50)) disk.free(writer.pid)
  const insistingTasks = tasks.map(({ seed }, log) => ({ seed, start: expected[log]! }))
  const insisting = await writer.call('run', { ...run, tasks: insistingTasks, maxSteps: 3 })
  if (insisting.acknowledged > 0)
    return { acknowledged, verdict: { violation: 'lost', what: 'a failed log acknowledges requests' } }
  const killed = random.chance(50)
  if (killed) await writer.kill()
  else await writer.call('close')
  // Opening may fail while the disk is full, and must do no harm.
  if (random.chance(50)) await reader.read(path, expected)
  disk.free(writer.pid)
  const verdict = judgeCrashOfAll(await reader.read(path, expected), histories)
  if (killed || 'violation' in verdict) return { acknowledged, verdict }
  return goOn(writer, round, verdict.states, acknowledged)
}

/** The application reopens its logs, but not the LevelDB whose write-ahead log the full disk has torn. */
async function reopenOnlyLogs(
  writer: Writer,
  round: Round,
  histories: readonly KnownHistory[],
): Promise<Outcome> {
  const { disk, path, reader } = round
  const acknowledged = acknowledgedIn(histories)
  const expected = histories.map(({ after }) => after)
  disk.free(writer.pid)
  await writer.call('close')
  const request = { path, create: false, only: undefined, ballast: 0, maxReadBytes: 1024 * 1024, limits: {} }
  const observed = await writer.call('observeAll', { ...request, probes: expected.map(probesOf) })
  // LevelDB stays failed if the disk was full during a flush.
  if (observed.some((log) => !log.opened && log.code === 'LOG_IO')) {
    await writer.kill()
    return { acknowledged, verdict: judgeCrashOfAll(await reader.read(path, expected), histories) }
  }
  const verdict = judgeCrashOfAll(observed, histories)
  return 'violation' in verdict
    ? { acknowledged, verdict }
    : goOn(writer, round, verdict.states, acknowledged)
}

/** Logs that refuse batches in good time have not failed, and each takes a vote. */
async function voteAndClose(
  writer: Writer,
  { path, disk, reader, random }: Round,
  before: readonly KnownHistory[],
): Promise<Outcome> {
  const histories = before.map(withVote)
  const { failure } = await writer.call(
    'perform',
    histories.map(({ steps }) => steps.at(-1)!),
  )
  if (failure !== undefined) return refused(`a vote beside a full disk: ${failure}`)
  if (random.chance(50)) await writer.kill()
  else await writer.call('close')
  disk.free(writer.pid)
  const expected = histories.map(({ after }) => after)
  const verdict = judgeCrashOfAll(await reader.read(path, expected), histories)
  return { acknowledged: acknowledgedIn(histories), verdict }
}

/** What was acknowledged, and then a vote. */
function withVote(history: KnownHistory): KnownHistory {
  const epoch = (history.after.hardState?.epoch ?? 0) + 1
  const vote: Step = { call: 'write', hardState: { epoch } }
  const steps = [...history.steps.slice(0, history.acknowledged), vote]
  return { ...history, steps, acknowledged: steps.length, after: apply(history.after, vote) }
}

/** The process that met the full disk opens the logs once more, goes on, and is killed. */
async function goOn(
  writer: Writer,
  { path, journal, database, reader, random }: Round,
  states: readonly LogState[],
  before: number,
): Promise<Outcome> {
  const limits = { ...randomLimits(random), minFreeBytes: 0 }
  const reopened = await writer.call('open', { path, limits, logs: states.length })
  if (reopened.failure !== undefined) return refused(`opening once more: ${reopened.failure}`)
  writeFileSync(journal, '')
  const tasks = tasksFor(states, random)
  const run = { journal, tasks, callers: 4, answerAfter: Infinity }
  const { failure } = await writer.call('run', { ...run, maxSteps: stepsAfterwards })
  const staysFailed = database && failure === 'LOG_FAILED'
  if (failure !== undefined && !staysFailed) return refused(`writing once more: ${failure}`)
  await writer.kill()
  const histories = historiesOf(tasks, readJournal(journal), staysFailed ? run.callers : 0)
  const expected = histories.map(({ after }) => after)
  return {
    acknowledged: before + acknowledgedIn(histories),
    verdict: judgeCrashOfAll(await reader.read(path, expected), histories),
  }
}

function refused(what: string): Outcome {
  return { acknowledged: 0, verdict: { violation: 'refused', what } }
}
