import { readKeys, readValue } from '../database.ts'
import type { LogDatabase } from '../database.ts'
import { formatVersion } from '../format/format.ts'
import type { Finding } from '../recovery-report.ts'
import { deletionKey, hasChecksum, keyOf, kind } from './records.ts'

const foreignKeysInPage = 256

/** Whether the database has the format 1 log `name`: intact, with a lost or corrupt format record, or not at all. */
export async function findOldLog(database: LogDatabase, name: string): Promise<Finding[] | undefined> {
  const format = keyOf(name, kind.format)
  const [key] = await readKeys(database, { gte: format, lt: keyOf(name, kind.end), limit: 1 })
  const value = key && (await readValue(database, key))
  if (key === undefined || value === undefined) return undefined
  const damaged = (problem: string): Finding[] => [
    { kind: 'log', detail: `the format record of the log '${name}' ${problem}` },
  ]
  if (Buffer.compare(key, format) === 0) {
    const version = formatVersion(name, value)
    if (version === undefined) return damaged('is corrupt')
    return version === 1 ? [] : undefined
  }
  // Otherwise the keys belong to a log that is being deleted, or to another user of the database.
  const isOrphan = hasChecksum(value) && (await readValue(database, deletionKey(name))) === undefined
  return isOrphan ? damaged('is missing') : undefined
}

/** The names of all format 1 logs in the database, and what is wrong with their format records. */
export async function findOldLogs(database: LogDatabase): Promise<{ names: string[]; findings: Finding[] }> {
  const [names, findings]: [string[], Finding[]] = [[], []]
  for await (const name of possibleNames(database)) {
    const found = await findOldLog(database, name)
    if (found !== undefined) names.push(name)
    findings.push(...(found ?? []))
  }
  return { names, findings }
}

/** Each name whose format 1 key range has a key. The format record of a standalone format 2 log is in that range too. */
export async function* possibleNames(database: LogDatabase): AsyncGenerator<string> {
  let gte: Uint8Array = new Uint8Array()
  for (let limit = 1; ;) {
    const keys = await readKeys(database, { gte, lt: Uint8Array.of(0xff), limit })
    if (keys.length === 0) return
    for (const key of keys) {
      if (Buffer.compare(key, gte) < 0) continue
      const name = Buffer.from(key.subarray(1, 1 + (key[0] ?? 0))).toString()
      const end = keyOf(name, kind.end)
      const isInLog = Buffer.compare(keyOf(name, kind.format), key) <= 0 && Buffer.compare(key, end) < 0
      if (isInLog) yield name
      gte = isInLog ? end : Buffer.concat([key, Buffer.of(0)])
      // One key shows a log, but each key of another user of the database must be seen.
      limit = isInLog ? 1 : foreignKeysInPage
    }
  }
}
