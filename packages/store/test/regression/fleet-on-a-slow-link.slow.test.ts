// Virtual time.
import { randomBytes } from 'node:crypto'
import { freePort } from '@quorate/base/testing'
import { SharedLink, startProxy, until } from '@quorate/testkit'
import { tcp } from '@quorate/transport-tcp'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { command, openStore, table } from '../../src/index.ts'

const rows = table(1, { key: z.int(), value: z.string() }, { key: 'key' })
const definition = { rows, set: command({ rows }, rows.fields, (tx, row) => tx.rows.set(row)) }
const rowCount = 20
const rowBytes = 50_000

/** One voter behind a proxy, with a megabyte of rows. */
async function filled(
  t: Test,
  snapshotIntervalBytes: number,
  options: { transport?: ReturnType<typeof tcp> } = {},
) {
  const port = await freePort()
  const proxy = await startProxy({ host: '127.0.0.1', port })
  t.teardown(() => proxy.close())
  const peers = { 1: `127.0.0.1:${proxy.port}` }
  const raft = { snapshotIntervalBytes, snapshotRetainCount: 1 }
  const voter = await openStore(definition, {
    id: 1,
    peers,
    listen: `127.0.0.1:${port}`,
    path: t.testdir(),
    raft,
    ...options,
  })
  t.teardown(() => voter.close())
  for (let key = 0; key < rowCount; key += 1)
    await voter.execute.set({ key, value: randomBytes(rowBytes / 2).toString('hex') })
  const observe = async (): Promise<void> => {
    const observer = await openStore(definition, { peers, ...options })
    t.teardown(() => observer.close())
    await until(() => observer.image.rows.size === rowCount, { timeoutMs: 30_000 })
  }
  return { proxy, observe }
}

for (const [what, snapshotIntervalBytes] of [
  ['a snapshot', rowCount * rowBytes],
  ['the log', 1e9],
] as const) {
  t.test(`six observers that share 2 MB/s fetch ${what} about once each`, async (t) => {
    const { proxy, observe } = await filled(t, snapshotIntervalBytes)
    proxy.link = new SharedLink(2_000_000)
    await Promise.all(Array.from({ length: 6 }, observe))
    t.ok(proxy.link.carriedBytes < 1.5 * 6 * rowCount * rowBytes, `${proxy.link.carriedBytes} bytes`)
  })

  t.test(`an observer fetches ${what} in frames of 256 KiB`, async (t) => {
    const { observe } = await filled(t, snapshotIntervalBytes, { transport: tcp({ maxFrameBytes: 262_144 }) })
    await t.resolves(observe())
  })
}
