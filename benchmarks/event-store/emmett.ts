/** examples/event-store beside Emmett's own stores: one node beside SQLite, and three beside PostgreSQL. All sync every append. */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Load, onOneNode, onPostgresql, onSqlite, onThreeNodes } from './stores.ts'
import { closedLoop } from '../log/loads.ts'
import { median } from '../table.ts'
import type { Benchmark } from '../table.ts'

const event = { type: 'ItemAdded', data: { product: 'p'.repeat(36), quantity: 2, note: 'n'.repeat(120) } }

/** With the ratios that are promised against SQLite and against PostgreSQL. */
const loads: readonly (readonly [row: string, unit: string, load: Load, targets: readonly number[]])[] = [
  ['append at an expected version, 1 caller', 'appends/s', appending(1), [1]],
  ['append at an expected version, 64 callers', 'appends/s', appending(64), [1, 2]],
  ['read a stream of 10 events', 'reads/s', reading(10), [1, 1]],
  ['read a stream of 200 events', 'reads/s', reading(200), [1, 1]],
]

const pairs = [
  { nodes: 'one node', onOurs: onOneNode, peer: "Emmett's SQLite store", onPeer: onSqlite },
  { nodes: 'three nodes', onOurs: onThreeNodes, peer: "Emmett's PostgreSQL store", onPeer: onPostgresql },
]

export const besideEmmett: Benchmark = async function* ({ runs, seconds }) {
  for (const [pair, { nodes, onOurs, peer, onPeer }] of pairs.entries()) {
    for (const [row, unit, load, targets] of loads) {
      const [ours, theirs]: [number[], number[]] = [[], []]
      for (let run = 0; run < runs; run += 1) {
        theirs.push(await inDirectory((path) => onPeer(path, load, seconds)))
        ours.push(await inDirectory((path) => onOurs(path, load, seconds)))
      }
      const target = targets[pair]
      const values = { value: median(ours), peerValue: median(theirs) }
      yield { row: `${nodes}: ${row}`, unit, peer, ...values, ...(target !== undefined && { target }) }
    }
  }
}

export async function inDirectory<Result>(measure: (path: string) => Promise<Result>): Promise<Result> {
  const path = await mkdtemp(join(tmpdir(), 'quorate-event-store-'))
  try {
    return await measure(path)
  } finally {
    await rm(path, { recursive: true })
  }
}

/** Each caller appends to a stream of its own. */
function appending(callers: number): Load {
  return async (store, seconds) => {
    const versions = Array.from({ length: callers }, () => 0n)
    const append = async (caller: number): Promise<void> => {
      const result = await store.appendToStream(`cart-${caller}`, [event], {
        expectedStreamVersion: versions[caller]!,
      })
      versions[caller] = result.nextExpectedStreamVersion
    }
    await closedLoop(callers, seconds / 2, append)
    return closedLoop(callers, seconds, append)
  }
}

/** The streams were written one event at a time, between each other's events, and are read in turn. */
function reading(events: number): Load {
  return async (store, seconds) => {
    const names = Array.from({ length: 2_000 / events }, (_, index) => `cart-${index}`)
    for (let index = 0; index < events; index += 1)
      await Promise.all(names.map((name) => store.appendToStream(name, [event])))
    let turn = 0
    const read = async (): Promise<void> => {
      const found = (await store.readStream(names[turn++ % names.length]!)).events.length
      if (found !== events) throw new Error(`read ${found} of ${events} events`)
    }
    // By then, a node reads the events from LevelDB and no longer from its write buffer.
    await closedLoop(1, 1.5, read)
    return closedLoop(1, seconds, read)
  }
}
