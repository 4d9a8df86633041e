import { errorCode, sleep } from '@quorate/base'
import type { Delivery, EventOf } from '@quorate/store'
import type { StoreNode } from '@quorate/store/internal'
import { Violation } from '../checks/violation.ts'
import type { ApplicationOptions, Host } from '../cluster/application.ts'
import type { EntityModel } from './entity-model.ts'
import type { HandlerFaults } from './handler-faults.ts'
import { type JobModel, jobsName } from './job-model.ts'
import type { peopleParts } from './people.ts'
import { expectedErrors } from './stream-user.ts'

type Options = ApplicationOptions & {
  readonly jobs: JobModel
  readonly entities: EntityModel
  readonly handlerFaults: HandlerFaults
}
type Store = StoreNode<typeof peopleParts>
type Job = Extract<EventOf<typeof peopleParts>, { readonly type: 'confided' | 'owed' }>

const expected = new Set([
  ...expectedErrors,
  'STORE_CONSUMER_MOVED',
  'STORE_CONSUMER_UNKNOWN',
  'STORE_RESULT_PURGED',
])
const calls = ['replay', 'replay', 'resume', 'resume', 'discard', 'skip', 'seek', 'pause', 'remove'] as const

/** Competes for the consumer that has options, and manages it, until the process ends. */
export function runJobs(host: Host, options: Options, store: Store): void {
  const { random, monitor, fetchTimeoutMs } = options
  const leaseMs = Math.max(600, 2 * fetchTimeoutMs)
  const onError = (error: unknown): void => {
    if (!host.isCurrent || expected.has(errorCode(error))) return
    const what = `node ${host.node.id}: ${errorCode(error)}: ${String(error)}`
    monitor.report(new Violation('a consumer commits each event once', what, { cause: error }))
  }
  const run = async (): Promise<void> => {
    while (store.historyStart !== 0) await sleep(host.clock, 200)
    options.jobs.isStarted = true
    consume(host, options, store, leaseMs).catch(onError)
    for (;;) {
      await sleep(host.clock, options.entities.hasFaults ? random.between(1, 8) * fetchTimeoutMs : leaseMs)
      await manage(options, store).catch(onError)
    }
  }
  void run()
}

async function consume(host: Host, options: Options, store: Store, leaseMs: number): Promise<void> {
  const { clock } = host
  const { random, entities, jobs, handlerFaults } = options
  const dueAt = ({ timeMs, data }: Job): number => timeMs + (data.id % leaseMs)
  const maxPending = random.pick([6, 1_000])
  const own = {
    batch: { batch: 5 },
    key: { key: ({ data }: Job) => data.people[0]!, concurrency: 3, maxPending },
    dueAt: { dueAt, concurrency: 4, maxPending: 10 * maxPending },
    'dueAt in batches': { dueAt, batch: 5, maxPending: 10 * maxPending },
  }[jobs.mode]
  const handler = async (given: Job | Job[], delivery: Delivery<typeof peopleParts>): Promise<void> => {
    const events = [given].flat()
    const fault = entities.hasFaults ? handlerFaults.next(host, delivery, leaseMs) : undefined
    if (fault !== undefined && (await fault) === 'return') return
    if (entities.hasFaults && random.chance(0.05)) await sleep(clock, random.upTo(2 * leaseMs))
    if (entities.hasFaults && random.chance(0.15)) throw new Error('the handler has failed')
    const dueMs = 'dueAt' in own ? Math.max(...events.map(dueAt)) : 0
    await delivery.execute.work({ offsets: events.map(({ offset }) => offset), dueMs })
  }
  const onFailure = random.pick(['park', 'park', 'pause'] as const)
  const common = { leaseMs, stallMs: leaseMs, retries: 1, backoffMs: 5, onFailure }
  const query = { types: ['confided', 'owed'] } as const
  const consumer = await store.consume(jobsName, query, handler, { ...common, ...own })
  throw await consumer.failed
}

/** Makes a random call. Once the faults have ended, it only undoes pauses and parking. */
async function manage({ random, monitor, entities, jobs }: Options, { consumers }: Store): Promise<void> {
  if (!entities.hasFaults) {
    if (jobs.missing !== undefined) await consumers.resume(jobsName).then(() => consumers.replay(jobsName))
    return
  }
  const { resets } = jobs
  const info = (await consumers.list()).find(({ name }) => name === jobsName)
  if (info === undefined) return
  const { position, parked, state } = info
  if (jobs.resets === resets) monitor.check(() => jobs.listed(position))
  const call = state === 'paused' ? 'resume' : random.pick(calls)
  if (call === 'skip') await consumers.skip(jobsName, info)
  else if (call === 'discard') await consumers.discard(jobsName, parked.slice(0, 1))
  else if (call === 'seek')
    await consumers.seek(jobsName, {
      position,
      to: random.chance(0.2) ? 'now' : Math.max(0, position - random.upTo(50)),
    })
  // After a removal, every event is handled again, which takes long.
  else if (call !== 'remove' || random.chance(0.2)) await consumers[call](jobsName)
  monitor.reach.consumersManaged += 1
}
