import { access, constants, readdir, realpath, rename, rm } from 'node:fs/promises'
import { basename } from 'node:path'
import { isInstance } from '@quorate/base/internal'
import { makeDirectory, syncDirectory } from '@quorate/base/durable-file'
import { guardDirectory } from '../disk/guard.ts'
import { layoutOf } from '../disk/layout.ts'
import type { DirectoryLayout } from '../disk/layout.ts'
import { createLevel, openLevel } from '../disk/level.ts'
import type { LevelDatabase } from '../disk/level.ts'
import { LogError } from '../errors.ts'
import { auditDirectory } from '../recovery/audit.ts'
import { damagedError, findingOf } from '../recovery/damage.ts'
import { writeHighWater } from '../recovery/high-water.ts'
import { openShadow } from '../recovery/shadow.ts'
import { holdsAnything, inOrder, openAudited } from './open-audited.ts'
import type { AuditOptions, OpenedDatabase } from './open-audited.ts'

/**
 * Makes a LevelDB in the directory `path`, and the directory, where there is none or an empty one.
 *
 * @throws LOG_EXISTS (nothing changed), LOG_LOCKED, LOG_NOT_WRITABLE, LOG_DAMAGED, LOG_IO
 */
export async function createDirectory(path: string): Promise<LevelDatabase> {
  const layout = layoutOf(await writableDirectory(path))
  return guarded(layout, async () => {
    if (!(await checkForLevel(layout))) await makeLevel(layout)
    else if (await isInUse(layout)) throw exists(path)
    const level = await openLevel(layout.level)
    try {
      await syncDirectory(layout.level)
      await writeHighWater(layout.highWater, { mark: 0, votes: new Map() })
    } catch (error) {
      await level.release()
      throw error
    }
    return level
  })
}

/**
 * Opens the LevelDB that {@link createDirectory} made in `path`, after its files were audited. If it is damaged, or to be
 * read only, LevelDB works beside it and the directory stays as it is.
 *
 * @throws LOG_NOT_FOUND, LOG_LOCKED, LOG_NOT_WRITABLE, LOG_DAMAGED (it cannot even be read), LOG_IO
 */
export async function openDirectory(path: string, options: AuditOptions): Promise<OpenedDatabase> {
  const layout = layoutOf(await existingDirectory(path))
  return guarded(layout, async () => {
    const opened = await openAudited(layout, options)
    if (opened === undefined) throw notFound(layout.path)
    return opened
  })
}

/** Locks the directory and runs `open`. The lock is held until the result is released. */
export async function guarded<Opened extends Pick<LevelDatabase, 'release'>>(
  layout: DirectoryLayout,
  open: () => Promise<Opened>,
): Promise<Opened> {
  try {
    const guard = await guardDirectory(layout.guard)
    try {
      const opened = await open()
      return { ...opened, release: () => inOrder(opened.release, () => guard.release()) }
    } catch (error) {
      await guard.release()
      throw error
    }
  } catch (error) {
    throw openError(layout.path, error)
  }
}

export async function writableDirectory(path: string): Promise<string> {
  try {
    await makeDirectory(path)
    await access(path, constants.W_OK)
    return await realpath(path)
  } catch (error) {
    throw openError(path, error)
  }
}

/** Whether there is anything in LevelDB's directory but what an interrupted {@link createDirectory} leaves. */
async function isInUse(layout: DirectoryLayout): Promise<boolean> {
  const { report: audit, readable } = await auditDirectory(layout.level, Infinity)
  if (audit.findings.length > 0 || readable === undefined) throw damagedError(layout.path, audit.findings)
  const shadow = await openShadow(layout.level, readable)
  try {
    return await holdsAnything(shadow.database)
  } finally {
    await shadow.release()
  }
}

async function existingDirectory(path: string): Promise<string> {
  try {
    const layout = layoutOf(path)
    if (!(await checkForLevel(layout))) throw notFound(path)
    await access(path, constants.W_OK)
    await access(layout.level, constants.W_OK)
    return await realpath(path)
  } catch (error) {
    throw openError(path, error)
  }
}

/**
 * Whether there is a LevelDB. Where there is none, there must be nothing that is left of one: LevelDB would create a new database and
 * delete the tables of the old one.
 *
 * @throws LOG_DAMAGED, or what the file system throws
 */
export async function checkForLevel(layout: DirectoryLayout): Promise<boolean> {
  const files = await readdir(layout.path)
  const levelFiles = files.includes(basename(layout.level)) ? await readdir(layout.level) : []
  if (levelFiles.includes('CURRENT')) return true
  // The record is made after LevelDB was, so where there is no LevelDB there was no record, or there was a log.
  const isLeft = files.includes(basename(layout.highWater))
  if (isLeft || levelFiles.some((file) => /^\d+\.(ldb|log|sst)$/.test(file)))
    throw damagedError(layout.path, [{ kind: 'current', file: 'CURRENT', detail: 'it is missing' }])
  return false
}

/**
 * Makes an empty LevelDB, whole or not at all: LevelDB itself begins with files that it does not sync. What is aside is
 * left of an attempt that a crash ended.
 */
export async function makeLevel(layout: DirectoryLayout): Promise<void> {
  if ((await readdir(layout.path)).includes('CURRENT')) throw exists(layout.path)
  await rm(layout.levelAside, { recursive: true, force: true })
  const level = await createLevel(layout.levelAside)
  await level.release()
  await syncDirectory(layout.levelAside)
  await rename(layout.levelAside, layout.level)
  await syncDirectory(layout.path)
}

function notFound(path: string, cause?: unknown): LogError {
  const what = cause === undefined ? 'holds no log' : 'does not exist'
  return new LogError('LOG_NOT_FOUND', `${path} ${what}: create a log with createLog`, { path }, { cause })
}

function exists(path: string): LogError {
  return new LogError('LOG_EXISTS', `${path} already holds a log or another database`, { path })
}

function openError(path: string, error: unknown): LogError {
  if (error instanceof LogError)
    return error.code === 'LOG_CORRUPT' ? damagedError(path, [findingOf(error)], { cause: error }) : error
  // abstract-level wraps what the database said.
  const cause = isInstance(error, Error) && isInstance(error.cause, Error) ? error.cause : (error as Error)
  const code = 'code' in cause ? String(cause.code) : ''
  const options = { cause: error }
  if (code === 'ENOENT') return notFound(path, error)
  if (code === 'LEVEL_LOCKED')
    return new LogError('LOG_LOCKED', `the LevelDB in ${path} is open in another process`, { path }, options)
  if (code === 'LEVEL_CORRUPTION')
    return damagedError(path, [{ kind: 'manifest', detail: `LevelDB error: ${cause.message}` }], {
      cause: error,
    })
  if (['EACCES', 'EPERM', 'EROFS'].includes(code) || /permission denied|read-only/i.test(cause.message))
    return new LogError('LOG_NOT_WRITABLE', `${path} cannot be written: ${cause.message}`, { path }, options)
  return new LogError('LOG_IO', `cannot open ${path}: ${cause.message}`, { path }, options)
}
