/** Fifty observers of a store start together behind one link of 4 MB/s, which the three voters use too. */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { silentLogger } from '@quorate/base'
import { freePort } from '@quorate/base/testing'
import { openStore } from '@quorate/store'
import { SharedLink, startProxy, until } from '@quorate/testkit'
import { definition } from './store/definition.ts'
import type { Benchmark } from './table.ts'

const observerCount = 50
const bytesPerSecond = 4_000_000
const rowCount = 200
const rowBytes = 10_000

/** All nodes run in this process, on real sockets. */
export const benchmark: Benchmark = async function* () {
  await using stack = new AsyncDisposableStack()
  const directory = await mkdtemp(join(tmpdir(), 'quorate-slow-link-'))
  stack.defer(() => rm(directory, { recursive: true }))
  const link = new SharedLink(Infinity)
  const peers: Record<number, string> = {}
  const ports = new Map<number, number>()
  for (const id of [1, 2, 3]) {
    const port = await freePort()
    const proxy = stack.use(await startProxy({ host: '127.0.0.1', port }))
    proxy.link = link
    ports.set(id, port)
    peers[id] = `127.0.0.1:${proxy.port}`
  }
  const raft = { snapshotIntervalBytes: rowCount * rowBytes, snapshotRetainCount: 1 }
  let epoch = 0
  const info = (fields: { readonly epoch?: number }): void =>
    void (epoch = Math.max(epoch, fields.epoch ?? 0))
  const logger = { ...silentLogger, info }
  const voters = await Promise.all(
    Array.from(ports, async ([id, port]) =>
      stack.use(
        await openStore(definition, {
          id,
          peers,
          listen: `127.0.0.1:${port}`,
          path: join(directory, `${id}`),
          raft,
          logger,
        }),
      ),
    ),
  )
  for (let key = 0; key < rowCount; key += 1)
    await voters[0]!.execute.set({ key, value: randomBytes(rowBytes / 2).toString('hex') })
  // The voters write their snapshots.
  await sleep(2_000)

  const firstEpoch = epoch
  assert.ok(firstEpoch > 0, 'the voters log their epochs')
  link.bytesPerSecond = bytesPerSecond
  link.carriedBytes = 0
  let timeouts = 0
  const debug = (fields: { readonly reason?: string }): void =>
    void (timeouts += Number(fields.reason === 'timeout'))
  const startMs = performance.now()
  await Promise.all(
    Array.from({ length: observerCount }, async () => {
      const observer = stack.use(await openStore(definition, { peers, logger: { ...silentLogger, debug } }))
      await until(() => observer.image.rows.size === rowCount)
    }),
  )
  const seconds = (performance.now() - startMs) / 1_000
  const necessary = observerCount * rowCount * rowBytes
  const promise = 'at most'
  yield {
    row: 'all observers catch up',
    value: seconds,
    unit: 's',
    peer: 'the link alone',
    peerValue: necessary / bytesPerSecond,
    promise,
  }
  yield {
    row: 'bytes on the link',
    value: link.carriedBytes / 1e6,
    unit: 'MB',
    peer: 'the rows alone',
    peerValue: necessary / 1e6,
    target: 1.5,
    promise,
  }
  yield {
    row: 'requests that timed out',
    value: timeouts,
    unit: 'requests',
    peer: 'observers',
    peerValue: observerCount,
    promise,
  }
  yield {
    row: 'elections',
    value: epoch - firstEpoch,
    unit: 'epochs',
    peer: 'none allowed',
    peerValue: 1,
    target: 0,
    promise,
  }
}
