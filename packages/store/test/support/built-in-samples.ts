import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { encodeAnnouncement } from '../../src/protocol/announcements.ts'
import { encodeChangesRequest } from '../../src/features/changes/change-messages.ts'
import { encodePageRequest } from '../../src/protocol/history/pages.ts'
import { encodePurgeMessage } from '../../src/protocol/history/purge-messages.ts'
import { encodeResult } from '../../src/state-machine/commands/result.ts'
import { everything } from '../../src/protocol/history/query.ts'
import { encodeInspection } from '../../src/protocol/inspection.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import type { Engine } from '../../src/state-machine/engine.ts'

/** The names of the built-in requests in the sources, without those that only carry others. sized-reads.test.ts checks who gets the rest of a response. */
export function builtInNames(): string[] {
  const names = globSync(join(import.meta.dirname, '../../src/**/*.ts')).flatMap((file) =>
    Array.from(readFileSync(file, 'utf8').matchAll(/Command = '(\.[a-z-]+)'/g), (match) => match[1]!),
  )
  return names.filter((name) => !['.subscriptions', '.size', '.rest'].includes(name)).toSorted()
}

/** Inputs for each of them, for a store whose table `notes` has the number `tableId`. */
export function builtInSamples(engine: Engine<Any>, offset: number, tableId: string) {
  const page = { query: everything, after: 0, until: offset, limit: 10, waitMs: 0 }
  const pages = [{}, { isFromNode: true }, { isOfReceipts: true }, { isComparison: true }].map((flags) =>
    encodePageRequest({ ...page, ...flags }),
  )
  const inspections: Any[] = [
    { kind: 'tables' },
    { kind: 'rows', table: 'notes', key: [], limit: 1, allowStale: true },
    { kind: 'begin-backup', allowStale: true },
    { kind: 'read-backup', id: 'a', page: 0 },
    { kind: 'end-backup', id: 'a' },
  ]
  const reads = {
    '.changes': [
      encodeChangesRequest({ session: 0, waitMs: 0, after: undefined, selections: [[tableId, []]] }),
    ],
    '.events': pages,
    '.schema': pages,
    '.inspect': inspections.map(encodeInspection),
    '.consumer-read': [
      encodeResult({ kind: 'list', after: '' }),
      encodeResult({ kind: 'progress', name: 'mail' }),
    ],
  }
  const packed = (name: string, input: object) => [engine.encodeInput(name, input)]
  const commands = {
    '.announce': [encodeAnnouncement({ nodeId: 2, outline: '{}' })],
    '.end': [new Uint8Array()],
    '.history': [0, 1, 2].map((kind) => Uint8Array.of(kind)),
    '.purge': [encodePurgeMessage({ do: 'purge' })],
    '.migrate': [Uint8Array.of(0)],
    '.import': packed('.import', { count: 0, checksum: 0, records: new Uint8Array(), isChecked: true }),
    '.id': packed('.id', { id: 'sample' }),
    '.lineage': packed('.lineage', { id: '0123456789ab', restoredAt: 0 }),
    '.consumer': packed('.consumer', { name: 'mail', request: { kind: 'remove' } }),
    '.consumers': packed('.consumers', { name: 'mail', request: { kind: 'pause' } }),
  }
  return { pages, reads, commands }
}
