import type { Transport } from '@quorate/transport'
import type { Test } from 'tap'
import { z } from 'zod'
import { command, connectStore, openStore } from '../../src/index.ts'

const text = command({}, { bytes: z.int() }, (_, { bytes }) => 'x'.repeat(bytes))

/** Asserts that concurrent reads and commands all get their results, over one connection. */
export async function burstsOfLargeResults(
  t: Test,
  peers: Readonly<Record<number, string>>,
  ofNode: Transport,
  ofClient: Transport,
  { calls, bytes }: { calls: number; bytes: number },
): Promise<void> {
  let connections = 0
  const connect: Transport['connect'] = (...given) => (connections++, ofClient.connect(...given))
  const shared = { peers, commandTimeoutMs: 60_000 }
  await using _node = await openStore({ text }, { ...shared, id: 1, path: t.testdir(), transport: ofNode })
  await using client = connectStore({ text }, { ...shared, transport: { ...ofClient, connect } })
  await client.execute.text({ bytes: 1 })
  for (const kind of ['read', 'execute'] as const) {
    const call = async () => (await client[kind].text({ bytes })).length
    t.same(new Set(await Promise.all(Array.from({ length: calls }, call))), new Set([bytes]), kind)
  }
  t.equal(connections, 1)
}
