import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { command, event, openStore, table } from '@quorate/store'
import { z } from 'zod'
import type { Outcome } from '../runner/campaign.ts'
import { bytesBelow, mebibytes } from './disk-use.ts'

const rows = table(1, { id: z.int(), text: z.string() }, { key: 'id' })
const Noted = event(2, rows.fields, { tags: ({ id }) => [`stream:${id % 1_000}`], tagsVersion: 1 })
const definition = {
  rows,
  Noted,
  update: command({ rows }, rows.fields, (tx, row) => tx.rows.set(row)),
  note: command({ Noted }, rows.fields, (tx, input) => tx.Noted(input)),
}

const textBytes = 1_000
const callers = 100
/** What docs/erasure.md allows beyond three times the events. */
const constantBytes = 256 * 2 ** 20

/** Updates 100 rows again and again on one node, writes events between the updates, and watches the size of its directory. */
export async function runShedding(directory: string, updates: number, events: number): Promise<Outcome> {
  const path = join(directory, 'store')
  await using store = await openStore(definition, {
    path,
    history: 'permanent',
    shed: true,
    commandTimeoutMs: 60_000,
  })
  const textOf = (id: number): string => String(id).padEnd(textBytes, '.')
  let [updated, noted, peak] = [0, 0, 0]
  const watch = setInterval(() => (peak = Math.max(peak, bytesBelow(path))), 50)
  const beganMs = performance.now()
  await Promise.all(
    Array.from({ length: callers }, async (_, id) => {
      while (updated < updates) {
        await store.execute.update({ id, text: textOf(++updated) })
        while (noted < (events * updated) / updates)
          await store.execute.note({ id: ++noted, text: textOf(noted) })
      }
    }),
  )
  const seconds = (performance.now() - beganMs) / 1_000
  await sleep(5_000)
  clearInterval(watch)
  const violations: string[] = []
  let count = 0
  for await (const { data } of store.events())
    if (data.id !== ++count || data.text !== textOf(count)) violations.push(`event ${count} has changed`)
  if (count !== events) violations.push(`${count} of ${events} events are left`)
  const limit = 3 * events * textBytes + constantBytes
  if (peak > limit) violations.push(`the directory took ${mebibytes(peak)} MiB`)
  const figures = {
    'MiB of updates': mebibytes(updates * textBytes),
    'MiB of events': mebibytes(events * textBytes),
    'updates a second': Math.round(updates / seconds),
    'MiB allowed': mebibytes(limit),
    'most MiB on disk': mebibytes(peak),
    'MiB on disk afterwards': mebibytes(bytesBelow(path)),
  }
  return { figures, violations }
}
