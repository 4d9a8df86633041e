import type { Clock } from '@quorate/base'
import { LogError } from '../errors.ts'
import type { Metrics } from '../metrics.ts'
import type { BatchSource } from '../reading/batch-source.ts'
import { damagedError } from '../recovery/damage.ts'
import { checkEnds, trustedPrefix } from '../recovery/salvage.ts'
import { emptyState } from '../storage/log-state.ts'
import { ExtentReader } from '../volume/extent-reader.ts'
import { StoredLog } from '../volume/stored-log.ts'
import { LevelLog } from '../level-log.ts'
import type { LogLimits } from '../level-log.ts'
import type { Storage } from './open-storage.ts'

/** How to open one log of an open storage. */
export interface MemberOptions {
  /** Open a damaged log read-only, up to the first batch that cannot be trusted. */
  readonly allowDamaged: boolean
  readonly limits: LogLimits
  readonly clock: Clock
  readonly metrics?: Metrics | undefined
  /** Called when the log is closed. */
  readonly release: () => Promise<void>
}

/** The log `name` and the reader of its batches. @throws LOG_NOT_FOUND, LOG_DAMAGED (nothing of it can be read) */
export function findMember(storage: Storage, name: string): { stored: StoredLog; source: BatchSource } {
  const { contents, recovery, location } = storage
  if (contents?.format === 2) {
    const stored = contents.volume.logs.get(name)
    if (stored !== undefined) return { stored, source: new ExtentReader(contents.volume, stored.id) }
  } else {
    const source = contents?.logs.find((log) => log.name === name)
    if (source !== undefined)
      return { stored: new StoredLog(0, name, { ...emptyState, tail: source.tail }), source }
  }
  if (recovery.state === 'damaged') throw damagedError(location, recovery.findings)
  const message = `${location} holds no log named '${name}': create it with createLog, or with create in a set`
  throw new LogError('LOG_NOT_FOUND', message, { name })
}

/** Opens the log `name` and verifies its first and last chunk. @throws LOG_NOT_FOUND, LOG_DAMAGED, LOG_IO */
export async function openMember(storage: Storage, name: string, options: MemberOptions): Promise<LevelLog> {
  const { engine, recovery, verifyTables, catchUp } = storage
  const { stored, source } = findMember(storage, name)
  let findings = recovery.findings
  if (recovery.state !== 'damaged')
    // In an open set, space reclamation may move the chunks that are being read.
    for (let revision; revision !== stored.revision;) {
      revision = stored.revision
      findings = await storage.opening(() => checkEnds(source, stored.state))
      if (findings.length > 0) await catchUp?.()
    }
  if (findings.length === 0)
    return new LevelLog({ ...options, stored, source, engine, recovery, verifyTables, catchUp })

  const trusted = await trustedPrefix(source, stored.state, storage.votes.get(name))
  const { endOffset } = trusted.state.tail
  const causes = recovery.state === 'damaged' || trusted.findings.length === 0 ? findings : []
  // Damage that has no offset of its own affects what follows the last good batch.
  const located = [...causes, ...trusted.findings].map((finding) =>
    Object.assign({ offset: endOffset }, finding),
  )
  if (!options.allowDamaged) throw damagedError(storage.location, located, { name })
  return new LevelLog({
    ...options,
    stored: new StoredLog(stored.id, name, trusted.state),
    source,
    engine: undefined,
    recovery: { ...recovery, state: 'damaged', findings: located },
    verifyTables,
  })
}
