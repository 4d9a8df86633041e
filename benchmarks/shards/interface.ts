/** The rest of the interface: ranges, other sizes, clients and keys, backups, and distance. */
import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { Level } from 'level'
import { paired, repeated, type Row } from '../table.ts'
import type { Setup } from './cluster.ts'
import { earlierRelease, openContest, type Trial, type Venue } from './contest.ts'
import type { Work } from './work.ts'

interface Part extends Setup {
  readonly roundTripMs?: number
  /** Each trial reads what its `fill` has written. */
  readonly trials: readonly (Trial & { readonly fill?: Partial<Work> })[]
}

/** No row may be over a tenth slower than on the last release. */
const slowest = { rate: 0.9, time: 1.1 }
const lists = { keys: 32, valueBytes: 100, inFlight: 16 }
const large = { keys: 256, valueBytes: 100_000, inFlight: 16 }
const distant = [
  { name: 'writes' },
  { name: 'reads', reads: true, fill: { keys: 256 }, keys: 256 },
  { name: 'a write, one caller', inFlight: 1 },
]
const named = (prefix: string, trials: Part['trials']): Part['trials'] =>
  trials.map((trial) => Object.assign({}, trial, { name: `${prefix}: ${trial.name}` }))

const parts: readonly Part[] = [
  {
    shards: 16,
    trials: [
      {
        name: 'Ranges of 10 rows',
        ...lists,
        inFlight: 64,
        rangeRows: 10,
        fill: { ...lists, fillRows: 1_000 },
      },
      { name: 'Ranges of 1,000 rows, 16 callers', ...lists, rangeRows: 1_000 },
      { name: 'Writes of 20 bytes', valueBytes: 20 },
      { name: 'Writes, skewed keys', isSkewed: true },
      { name: 'Writes, each with a signal', hasSignals: true },
      { name: 'Writes, 64 clients', hasOwnClients: true },
      { name: 'Reads, 64 clients', hasOwnClients: true, reads: true, fill: {} },
      { name: 'Reads of 100 KB, 16 callers', ...large, reads: true, fill: large },
      // etcd keeps every revision, and stops at 2 GB.
      { name: 'Writes of 100 KB, 16 callers', ...large, seconds: 1, warmUpSeconds: 0.2 },
    ],
  },
  { shards: 16, roundTripMs: 20, trials: named('20 ms between the servers', distant) },
  { shards: 16, roundTripMs: 20, isClientDistant: true, trials: named('20 ms to the client', distant) },
  { trials: [{ name: "Writes, one shard on the example's storage" }] },
]
const backup = { keys: 100, fillRows: 1_000, valueBytes: 256, inFlight: 4 }

export async function* interfaceRows(venue: Venue): AsyncIterable<Row> {
  for (const { trials, roundTripMs, ...setup } of parts) {
    await using contest = await openContest(venue, setup, roundTripMs)
    await contest.warmUp(20)
    for (const { fill, ...trial } of trials) {
      if (fill !== undefined) await contest.prepare({ fillRows: 0, ...fill })
      const releaseTarget = trial.inFlight === 1 ? slowest.time : slowest.rate
      for (const row of await contest.rows({ ...trial, releaseTarget })) yield { ...row, group: 'interface' }
    }
  }
  yield* backupRows(venue)
}

/** etcd streams a snapshot, but restores one only offline. */
async function* backupRows(venue: Venue): AsyncIterable<Row> {
  await using contest = await openContest(venue, { shards: 1 })
  const { ours, earlier, etcd } = contest
  await contest.prepare(backup)
  const snapshot = { ...backup, seconds: 0, warmUpSeconds: 0, snapshot: true }
  let databases = 0
  for (const [name, operation, peer, peerMs] of [
    ['Export', 'exportMs', 'etcd', async () => (await etcd.load(snapshot)).p50Ms],
    ['Import', 'importMs', 'level', () => fillMs(join(venue.root, `level-${++databases}`))],
  ] as const) {
    const turns = await repeated(venue.runs, async () => [
      await ours.client.call(operation),
      await earlier.client.call(operation),
      await peerMs(),
    ])
    const common = {
      row: `${name} of 100,000 rows`,
      unit: 'ms',
      promise: 'at most',
      group: 'interface',
    } as const
    const beside = (index: number) => paired(turns.map((turn) => [turn[0]!, turn[index]!]))
    yield { ...common, peer, ...beside(2) }
    yield { ...common, peer: earlierRelease, target: slowest.time, ...beside(1) }
  }
}

/** Writes the rows of the backup to one new database, with a sync for each list. */
async function fillMs(path: string): Promise<number> {
  await using level = new Level(path)
  await level.open()
  const text = randomBytes(backup.valueBytes / 2).toString('hex')
  const startMs = performance.now()
  for (let key = 0; key < backup.keys; key++) {
    const batch = level.batch()
    for (let row = 0; row < backup.fillRows; row++) batch.put(`key-${key}/${row}`, text)
    await batch.write({ sync: true })
  }
  return performance.now() - startMs
}
