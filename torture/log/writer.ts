/** The process that writes, until it is killed or its disk is full. */
import { closeSync, openSync, writeSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { LogError } from '@quorate/log'
import type { Offset } from '@quorate/base'
import type { Log } from '@quorate/log'
import { serve } from '@quorate/testkit'
import { plantFault } from './faults.ts'
import type { Logs } from './logs.ts'
import type { Step } from './model.ts'
import { observeAll } from './observe.ts'
import { withPayload } from './payload.ts'
import { place } from './place.ts'
import { Workload } from './workload.ts'
import type { CreateRequest, OpenRequest, RunRequest, Task, WriterReply } from './writer-protocol.ts'

const acknowledgesEarly = plantFault(process.env['TORTURE_FAULT'])
let shared: Logs | undefined
let logs: Log[] = []

const operations = {
  create: replying(async (request: CreateRequest) => {
    await place.createLogs(request.path, request.logs)
    note(request.journal, 'created\n')
  }),
  open: replying(async (request: OpenRequest) => {
    const opening = await place.openLogs(request.path, request.logs, request.limits)
    logs = await Promise.all(Array.from({ length: request.logs }, (_, log) => opening.open(log)))
    shared = opening
  }),
  /** Performs one request in each log. */
  perform: replying(async (steps: readonly Step[]) => {
    for (const [log, step] of steps.entries()) await perform(logs[log]!, step, () => undefined)
  }),
  close: replying(async () => {
    for (const log of logs) await log.close()
    await shared?.close()
  }),
  run,
  observeAll,
}

/** What the writer can be asked to do. */
export type Operations = typeof operations

/** An error of the log is a result, which the campaign judges. Any other error fails the call. */
function replying<Arguments extends unknown[]>(
  operation: (...args: Arguments) => Promise<void>,
): (...args: Arguments) => Promise<WriterReply> {
  return async (...args) => {
    try {
      await operation(...args)
      return { acknowledged: 0 }
    } catch (error) {
      if (error instanceof LogError) return { acknowledged: 0, failure: error.code }
      throw error
    }
  }
}

/** Appends `line` to the journal, in one piece: the recorder of syncs writes to it too. */
function note(journal: string, line: string): void {
  const file = openSync(journal, 'a')
  writeSync(file, line)
  closeSync(file)
}

function run(request: RunRequest): Promise<WriterReply> {
  const journal = openSync(request.journal, 'a')
  const { promise, resolve, reject } = Promise.withResolvers<WriterReply>()
  const stop = new AbortController()
  let acknowledged = 0
  let failure: string | undefined

  const caller = async (log: number, workload: Workload): Promise<void> => {
    while (workload.steps < request.maxSteps && !stop.signal.aborted) {
      const step = workload.next()
      const number = workload.steps
      const done = perform(logs[log]!, step, (offset) => writeSync(journal, `begins\t${offset}\t${log}\n`))
      if (!acknowledgesEarly) await done
      writeSync(journal, `acknowledged\t${number}\t${log}\n`)
      acknowledged += 1
      if (acknowledged === request.answerAfter) resolve({ acknowledged })
      await done
      // Reclaiming space must not change what any log holds, wherever a fault interrupts it.
      if (request.compactEvery !== undefined && acknowledged % request.compactEvery === 0) compact(logs[log]!)
    }
  }
  const fail = (error: unknown): void => {
    stop.abort()
    if (error instanceof LogError) failure ??= error.code
    else reject(error)
  }
  const callersOf = ({ seed, start }: Task, log: number): Promise<void>[] => {
    if (start.isIdle === true) return []
    const workload = new Workload(seed, start)
    return Array.from({ length: request.callers }, () => caller(log, workload).catch(fail))
  }
  const callers = request.tasks.flatMap(callersOf)
  void Promise.all([...callers, ...logs.map((log) => readUntil(stop.signal, log))]).then(() =>
    closeSync(journal),
  )
  void Promise.all(callers).then(() => {
    stop.abort()
    resolve(failure === undefined ? { acknowledged } : { acknowledged, failure })
  })
  return promise
}

/** @param began is told where the log begins now, if it says so */
async function perform(log: Log, step: Step, began: (offset: Offset) => void): Promise<void> {
  if (step.call === 'deleteBefore') {
    began(await log.deleteBefore(step.offset))
  } else if (step.call === 'reset') {
    await log.reset(step.offset, step.epoch)
  } else if (step.call === 'replace') {
    await log.replace(step.batches.map(withPayload))
  } else if (step.call === 'append') {
    const offsets = await log.append(step.batches.map(withPayload))
    const wanted = step.batches.map(({ baseOffset }) => baseOffset)
    if (offsets.join() !== wanted.join()) throw new Error(`offsets ${offsets.join()}, not ${wanted.join()}`)
  } else {
    const { call: _call, batches = [], ...rest } = step
    await log.write({ ...rest, batches: batches.map(withPayload) })
  }
}

function compact(log: Log): void {
  log.compact().catch((error: unknown) => {
    if (!(error instanceof LogError && ['LOG_DISK_FULL', 'LOG_FAILED', 'LOG_CLOSED'].includes(error.code)))
      throw error
  })
}

/** Reads beside the writers. That must fail as a read outside the log does, or not at all. */
async function readUntil(stop: AbortSignal, log: Log): Promise<void> {
  while (!stop.aborted) {
    try {
      await log.read(Math.max(log.startOffset, log.endOffset - 40))
    } catch (error) {
      const code = error instanceof LogError ? error.code : ''
      if (!['LOG_OFFSET_OUT_OF_RANGE', 'LOG_FAILED', 'LOG_CLOSED'].includes(code)) throw error
    }
    await delay(logs.length)
  }
}

// A file that may grow no more is an error of the write, not the end of the process.
process.on('SIGXFSZ', () => undefined)
serve(operations)
