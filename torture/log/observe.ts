import { LogError } from '@quorate/log'
import type { Batch, Offset } from '@quorate/base'
import type { Log } from '@quorate/log'
import type { Observation, ReadRequest, ServedBatch } from './observation.ts'
import type { Logs } from './logs.ts'
import { fingerprint } from './payload.ts'
import { place } from './place.ts'

/** Opens logs, reads all of them and closes them. */
export async function observeAll({
  path,
  create,
  probes,
  only = [...probes.keys()],
  ballast,
  maxReadBytes,
  limits,
}: ReadRequest): Promise<Observation[]> {
  let logs: Logs
  try {
    if (create) await place.createLogs(path, probes.length)
    logs = await place.openLogs(path, probes.length, limits)
  } catch (error) {
    return only.map(() => ({ opened: false, ...describe(error) }))
  }
  try {
    const observations: Observation[] = []
    for (const log of only) observations.push(await observe(() => logs.open(log), probes[log]!, maxReadBytes))
    // Reading all of it would take most of a round. Opening verifies its ends.
    const endOffset = ballast === 0 ? 0 : ((await logs.openBallast?.())?.endOffset ?? ballast)
    if (endOffset !== ballast) throw new Error(`the extra log ends at ${endOffset}, not ${ballast}`)
    return observations
  } catch (error) {
    return only.map(() => ({ opened: false, ...describe(error) }))
  } finally {
    await logs.close()
  }
}

async function observe(
  open: () => Promise<Log>,
  probes: readonly Offset[],
  maxReadBytes: number,
): Promise<Observation> {
  let log: Log
  try {
    log = await open()
  } catch (error) {
    return { opened: false, ...describe(error) }
  }
  try {
    const errors: { offset: Offset; code: string }[] = []
    const inOrder: ServedBatch[] = []
    for (let from = log.startOffset; from < log.endOffset;) {
      try {
        const batches = await log.read(from, { maxBytes: maxReadBytes })
        const last = batches.at(-1)
        if (last === undefined) throw new Error(`nothing at ${from}, but the log ends at ${log.endOffset}`)
        inOrder.push(...batches.map(served))
        from = last.baseOffset + last.count
      } catch (error) {
        const { code } = describe(error)
        errors.push({ offset: from, code })
        from = probes.find((probe) => probe > from) ?? log.endOffset
      }
    }
    const again: ServedBatch[] = []
    for (let index = 0; index < probes.length; index += 7) {
      const batches = await log.read(probes[index]!, { maxBytes: 1 }).catch(() => [])
      again.push(...batches.map(served))
    }
    const { startOffset, endOffset, epochs, hardState } = log
    const damaged = log.recovery.state === 'damaged'
    return { opened: true, damaged, startOffset, endOffset, epochs, hardState, inOrder, again, errors }
  } finally {
    await log.close()
  }
}

function served({ payload, ...fields }: Batch): ServedBatch {
  return { ...fields, fingerprint: fingerprint(payload) }
}

/** An error without a code of ours says that something was not thought of. */
function describe(error: unknown): { code: string; message: string } {
  const message = error instanceof Error ? error.message : String(error)
  return { code: error instanceof LogError ? error.code : 'no code', message }
}
