import assert from 'node:assert/strict'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { silentLogger as logger, systemClock } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import {
  command,
  connectStore,
  type LogEntry,
  openStore,
  type SharedLog,
  sharedOrdering,
  table,
} from '@quorate/store'
import { z } from 'zod'
import type { Fixture } from './fixture.ts'

const notes = table(1, { id: z.int() }, { key: 'id' })
const definition = {
  notes,
  put: command({ notes }, notes.fields, (tx, row) => tx.notes.set(row)),
  count: command({ notes }, {}, (tx) => tx.notes.size),
}

/** The stores of this fixture write too little for a snapshot. */
const logOf = (entries: LogEntry[]): SharedLog => ({
  maxEntryBytes: 1_048_576,
  open: async () => undefined,
  watch: async (_, signal) => void (await once(signal, 'abort')),
  async append(after, entry) {
    if (entries.at(-1)!.id !== after.id) return false
    entries.push({ ...entry, bytes: Buffer.from(entry.bytes) })
    return true
  },
  read: async (number, count) => entries.slice(number, number + count),
  newestSnapshot: async () => undefined,
  saveSnapshot: async () => undefined,
  deleteBefore: async () => undefined,
  close: async () => undefined,
})

/** The entries of a shared log. In the last one, a node has taken over without a client's command. */
export const ownTakeover: Fixture = {
  async write(path) {
    const entries: LogEntry[] = [{ number: 0, id: 0, bytes: Buffer.alloc(0) }]
    await using first = await openStore(definition, { log: sharedOrdering(logOf(entries)), logger })
    await first.execute.put({ id: 1 })
    await using second = await openStore(definition, { log: sharedOrdering(logOf(entries)), logger })
    await second.onBehalfOf({ principal: 'User:ann', remoteAddress: '' }).execute.count({})
    // Closing appends a resignation.
    const lines = entries.map(({ id, bytes }) => [id, Buffer.from(bytes).toString('hex')])
    writeFileSync(join(path, 'entries.json'), JSON.stringify(lines))
  },
  async read(path) {
    const lines: [number, string][] = JSON.parse(readFileSync(join(path, 'entries.json'), 'utf8'))
    const entries = lines.map(([id, hex], number) => ({ number, id, bytes: Buffer.from(hex, 'hex') }))
    // Only a node that has known the previous leader sees a takeover.
    const takeover = entries.pop()!
    // After any other takeover, the node would wait for a client's turn, which never ends on this clock.
    const log = sharedOrdering(logOf(entries), { clock: { ...systemClock, now: () => 0 } })
    const listen = await freeAddress()
    await using node = await openStore(definition, { log, clientListeners: [{ listen }], logger })
    entries.push(takeover)
    await node.barrier()
    assert.equal(entries.length, lines.length, 'the node has not taken over for itself')
    await using client = connectStore(definition, { peers: [listen], logger })
    await client.execute.put({ id: 2 })
    return [...node.image.notes]
  },
}
