import type { HardState } from '@quorate/base'
import { ready } from '../database.ts'
import type { LogDatabase } from '../database.ts'
import { diskGauge, diskSpaceOf } from '../disk/disk-space.ts'
import { LogError } from '../errors.ts'
import type { Scope } from '../format/keys.ts'
import { eraseOldLogs, migrate } from '../format1/migrate.ts'
import type { DiskSpace, MigrationProgress } from '../options.ts'
import { nothingAudited } from '../recovery-report.ts'
import type { RecoveryReport } from '../recovery-report.ts'
import type { VerifyTables } from '../scrub/scrub-tables.ts'
import { Opener } from '../sharing/opener.ts'
import { rootOf } from '../sharing/root-database.ts'
import { loadContents, locate } from './contents.ts'
import type { Contents, Location } from './contents.ts'
import { openDirectory } from './directory.ts'
import { Engine } from '../engine.ts'
import type { EngineOptions } from '../engine.ts'
import { inOrder } from './open-audited.ts'
import type { OpenedDatabase } from './open-audited.ts'

/** Validated options of `openLog` and `openLogSet`. Exactly one of `path` and `database` is given. */
interface StorageOptions extends EngineOptions {
  readonly path?: string | undefined
  readonly database?: LogDatabase | undefined
  readonly readOnly: boolean
  readonly maxAuditBytes: number
  readonly minFreeBytes: number
  readonly diskSpace?: DiskSpace | undefined
  readonly onMigrationProgress: (progress: MigrationProgress) => void
}

/** The open storage of a log or set. */
export interface Storage {
  /** For messages. */
  readonly location: string
  readonly recovery: RecoveryReport
  /** `undefined` if the database holds no such log or set. */
  readonly contents: Contents | undefined
  /** `undefined` if the storage is read-only or damaged. */
  readonly engine: Engine | undefined
  /** The second copies of the votes. */
  readonly votes: ReadonlyMap<string, HardState>
  /** Verifies LevelDB's tables one by one, and yields the size of each. Absent for a caller's database. */
  readonly verifyTables: VerifyTables | undefined
  /** Runs the few reads of an opening, which verify only the blocks of a table that they reach. */
  readonly opening: <Result>(work: () => Promise<Result>) => Promise<Result>
  /** {@link Opener.catchUp}. Present in a caller's database. */
  readonly catchUp?: () => Promise<void>
  /** Closes what only this opener uses. Call it once. */
  readonly release: () => Promise<void>
}

/** A set in a caller's database, and the number of its openers. */
interface SharedSet {
  readonly opening: Promise<Storage>
  engine?: Engine | undefined
  users: number
  closing?: Promise<void>
}

/**
 * A set and its members may be opened separately in a caller's database, where no lock keeps them apart. They share keys,
 * so they must share a writer.
 */
const sharedSets = new WeakMap<LogDatabase, SharedSet>()

/**
 * Opens the storage of the log `name`, or without a name of the set. Format 1 is migrated unless the storage is read-only
 * or damaged.
 *
 * @throws LOG_NOT_FOUND, LOG_LOCKED, LOG_NOT_WRITABLE, LOG_DAMAGED (nothing can be read), LOG_DISK_FULL, LOG_IO
 */
export async function openStorage(name: Scope, options: StorageOptions): Promise<Storage> {
  const { path, database, readOnly } = options
  if (database === undefined) return start(await openDirectory(path!, { ...options, name }), name, options)
  await ready(database)
  const location = await locate(database, name)
  if (location === undefined) return start(callersDatabase(database, undefined, readOnly), name, options)
  const open = (): Promise<Storage> => openCallers(database, name, location, options)
  return readOnly || location.scope !== undefined ? open() : openShared(database, open)
}

async function openCallers(
  database: LogDatabase,
  name: Scope,
  { scope, format }: Location,
  options: StorageOptions,
): Promise<Storage> {
  const { readOnly } = options
  if (!readOnly) await rootOf(database).settle()
  const opener = new Opener(database, scope)
  const open = async (): Promise<Storage> => {
    const contents = await loadContents(database, name, readOnly)
    return start(callersDatabase(database, contents, readOnly), name, options, opener)
  }
  try {
    // A second migration would erase the result of the first.
    let storage = await (format === 1 ? opener.exclusive(open) : open())
    // Segments that another opener freed during the loading look like damage.
    if (storage.recovery.state === 'damaged' && !opener.isCurrent) storage = await opener.exclusive(open)
    const { engine, contents } = storage
    const catchUp = async (): Promise<void> => {
      if (contents?.format === 2) await (engine?.catchUp() ?? opener.catchUp(contents.volume))
    }
    return { ...storage, catchUp, release: () => storage.release().finally(() => opener.close()) }
  } catch (error) {
    opener.close()
    throw error
  }
}

function callersDatabase(
  database: LogDatabase,
  contents: Contents | undefined,
  readOnly: boolean,
): OpenedDatabase {
  const findings = contents?.findings ?? []
  return {
    database,
    contents,
    recovery: findings.length === 0 ? nothingAudited : { ...nothingAudited, state: 'damaged', findings },
    isWritable: !readOnly && findings.length === 0,
    votes: new Map(),
    release: () => Promise.resolve(),
  }
}

async function openShared(database: LogDatabase, open: () => Promise<Storage>): Promise<Storage> {
  while (sharedSets.get(database)?.closing !== undefined) await sharedSets.get(database)?.closing
  const known = sharedSets.get(database)
  const isUsable = known !== undefined && known.engine?.refusesWrites !== true
  const shared: SharedSet = isUsable ? known : { opening: open(), users: 0 }
  const forget = (): void => void (sharedSets.get(database) === shared && sharedSets.delete(database))
  sharedSets.set(database, shared)
  shared.users += 1
  const storage = await shared.opening.catch((error: unknown) => {
    forget()
    throw error
  })
  shared.engine = storage.engine
  if (storage.engine === undefined) forget()
  const release = async (): Promise<void> => {
    if ((shared.users -= 1) > 0) return
    const releasing = storage.release()
    shared.closing = releasing.then(forget, forget)
    await releasing
  }
  return { ...storage, release }
}

async function start(
  opened: OpenedDatabase,
  name: Scope,
  options: StorageOptions,
  opener?: Opener,
): Promise<Storage> {
  const { database, contents, recovery, votes, verifyTables, highWaterPath } = opened
  const { path, diskSpace, minFreeBytes, clock, onMigrationProgress: onProgress } = options
  const opening: Storage['opening'] = (work) => opened.tableGuard?.opening(work) ?? work()
  const common = { location: path ?? 'the database', recovery, votes, verifyTables, opening }
  const isAbsent =
    contents?.format === 1 && name !== undefined && !contents.logs.some((log) => log.name === name)
  if (contents === undefined || isAbsent || !opened.isWritable)
    return { ...common, contents, engine: undefined, release: opened.release }
  try {
    const admission = await diskGauge(
      diskSpace ?? (path === undefined ? undefined : diskSpaceOf(path)),
      minFreeBytes,
      clock,
    )
    const isOwn = highWaterPath !== undefined
    const volume =
      contents.format === 2
        ? contents.volume
        : await migrate({ ...contents, database, isOwn, admission, onProgress })
    await opening(() => eraseOldLogs(database, contents.scope))
    if (contents.format === 1) await admission?.check()
    const engine = new Engine(volume, options, admission, highWaterPath, opener)
    const { scope, mark, findings } = contents
    const release = (): Promise<void> => inOrder(() => engine.close(), opened.release)
    return { ...common, contents: { scope, mark, findings, format: 2, volume }, engine, release }
  } catch (cause) {
    await opened.release()
    if (cause instanceof LogError) throw cause
    throw new LogError(
      'LOG_IO',
      `cannot open ${common.location}: ${(cause as Error).message}`,
      { path },
      { cause },
    )
  }
}
