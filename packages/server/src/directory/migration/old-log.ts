import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { errorCode, nextOffset } from '@quorate/base'
import { openLog } from '@quorate/log'
import { isControlBatch } from '@quorate/raft'
import { proposalsIn } from '@quorate/raft/internal'
import { layoutOf } from '../layout.ts'

/** A MessagePack array of two elements. A store's batch begins with its version, 1. */
const oldPayloadStart = 0x92

/** Where release 0.1 kept the metadata log. */
export function oldLogPath(directory: string): string {
  return join(directory, 'log')
}

/** Whether `directory` has a log in that place. */
export async function hasOldLog(directory: string): Promise<boolean> {
  return (await namesIn(oldLogPath(directory))).includes('leveldb')
}

/** Whether today's store has ever run in `directory`: opening it adds files to the two that `createStore` makes. */
export async function hasStoreRun(directory: string): Promise<boolean> {
  const names = await namesIn(layoutOf(directory).metadata)
  return names.some((name) => name !== 'store.json' && name !== 'log')
}

/** The log that holds the node's current metadata: the old one until the store first runs on its conversion. */
export async function currentLogPath(directory: string): Promise<string> {
  const isOld = (await hasOldLog(directory)) && !(await hasStoreRun(directory))
  return isOld ? oldLogPath(directory) : join(layoutOf(directory).metadata, 'log')
}

/** Whether the log in `path` has the payloads of release 0.1. */
export async function holdsOldPayloads(path: string): Promise<boolean> {
  await using log = await openLog({ path, readOnly: true })
  for (let offset = log.startOffset; offset < log.endOffset;) {
    for (const batch of (await log.read(offset)).flatMap(proposalsIn)) {
      if (!isControlBatch(batch)) return batch.payload[0] === oldPayloadStart
      offset = nextOffset(batch)
    }
  }
  return false
}

async function namesIn(path: string): Promise<readonly string[]> {
  try {
    return await readdir(path)
  } catch (error) {
    if (errorCode(error) === 'ENOENT' || errorCode(error) === 'ENOTDIR') return []
    throw error
  }
}
