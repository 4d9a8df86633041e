/** Replicated shards from a client, beside etcd and the last release. */
import { mkdtempDisposable } from 'node:fs/promises'
import { join } from 'node:path'
import { findEtcd } from '@quorate/testkit/etcd'
import { freshClone } from '../release/pack.ts'
import { lastRelease } from '../test/compatibility/previous/checkout.ts'
import { buildPeer } from './quorum/go-peer.ts'
import { thisCheckout } from './report/checkout.ts'
import { besideRepository } from './report/in-directory.ts'
import { openContest, type Trial, type Venue } from './shards/contest.ts'
import { eventRows } from './shards/events.ts'
import { failoverRows } from './shards/failover.ts'
import { interfaceRows } from './shards/interface.ts'
import { secretRows } from './shards/secret.ts'
import { timeoutMs } from './shards/work.ts'
import type { Benchmark, Row } from './table.ts'

const writes = { name: 'writes, 64 callers' }
const reads = { name: 'reads, 64 callers', reads: true }

/** By the number of shards. */
const trials: Readonly<Record<number, readonly Trial[]>> = {
  1: [
    { ...writes, target: 1.5 },
    { ...reads, target: 2.2 },
  ],
  16: [
    { ...writes, target: 0.65 },
    { name: 'writes, 512 callers', inFlight: 512, target: 2 },
    { ...reads, target: 1.3 },
    { name: 'a write, one caller', inFlight: 1, target: 1.6 },
  ],
  256: [
    { ...writes, target: 0.5 },
    { ...reads, target: 1.1 },
  ],
}
/** After this much load, the shards delete as many receipts as they store. */
const expirySeconds = timeoutMs / 1_000 + 75

export const benchmark: Benchmark = async function* ({ runs, seconds, only, release }) {
  if (only === 'secret') return yield* secretRows(runs, seconds)
  const etcd = findEtcd()
  if (etcd === undefined) throw new Error('this benchmark needs etcd')
  if (only === 'failover') return yield* failoverRows(runs, etcd)
  await using directory = await mkdtempDisposable(join(besideRepository, '.quorate-benchmark-'))
  const root = directory.path
  const etcdClient = await buildPeer('etcd', root)
  if (only === 'events') return yield* eventRows({ root, runs, seconds, etcd, etcdClient })
  using clone = release === undefined ? freshClone(thisCheckout, lastRelease(thisCheckout)) : undefined
  const venue = { root, runs, seconds, etcd, etcdClient, release: release ?? clone!.root }
  yield* only === 'interface' ? interfaceRows(venue) : callRows(venue)
}

async function* callRows(venue: Venue): AsyncIterable<Row> {
  for (const [shards, all] of Object.entries(trials)) {
    await using contest = await openContest(venue, { shards: Number(shards) })
    await contest.prepare({ fillRows: 0 })
    await contest.warmUp(expirySeconds)
    for (const trial of all)
      yield* await contest.rows({
        ...trial,
        name: `${shards} shard${shards === '1' ? '' : 's'}: ${trial.name}`,
      })
  }
}
