// Virtual time.
import { silentLogger } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { makeAuthority } from '@quorate/testkit/authority'
import type { Transport } from '@quorate/transport'
import { tcp } from '@quorate/transport-tcp'
import t from 'tap'
import { z } from 'zod'
import { command, connectStore, openStore, table } from '../../../src/index.ts'

const rows = table(1, { id: z.int() }, { key: 'id' })
const add = command({ rows }, {}, (tx) => {
  tx.rows.set({ id: tx.rows.size })
  return tx.rows.size
})
const definition = { rows, add }
const [old, renewed] = await Promise.all([issue('Old'), issue('New')])
const peers = { 0: await freeAddress(), 1: await freeAddress(), 2: await freeAddress() }
const directory = t.testdir()
/** Of the three nodes, and of the client. */
const held = [old, old, old, old]
const secure = (id: number) => tcp({ tls: { credentials: () => held[id]! } })
const open = (id: number, transport: Transport) =>
  openStore(definition, { id, peers, path: `${directory}/${id}`, transport, logger: silentLogger })
const nodes = await Promise.all([0, 1, 2].map((id) => open(id, tcp())))
t.teardown(() => Promise.all(nodes.map((node) => node.close())))

async function issue(name: string) {
  return (await makeAuthority(name)).issue({ name: 'node' })
}

async function addOver(transport: Transport): Promise<number> {
  await using client = connectStore(definition, { peers, transport, commandTimeoutMs: 10_000 })
  return await client.execute.add()
}

t.test('TLS is turned on node by node, and clients switch with the second', async (t) => {
  await addOver(tcp())
  for (const id of [0, 1, 2]) {
    await nodes[id]!.close()
    nodes[id] = await open(id, secure(id))
    t.equal(await addOver(id === 0 ? tcp() : secure(3)), id + 2)
  }
  await t.rejects(addOver(tcp()), { code: 'STORE_NO_LEADER' })
})

t.test('replacing the authority fails no call, and an open connection outlasts it', async (t) => {
  const outdated = tcp({ tls: { credentials: old } })
  await using early = connectStore(definition, { peers, transport: outdated })
  await early.execute.add()
  const authorities = `${old.authorities}\n${renewed.authorities}`
  for (const step of [{ ...old, authorities }, { ...renewed, authorities }, renewed]) {
    for (const id of held.keys()) {
      held[id] = step
      await t.resolves(addOver(secure(3)))
    }
  }
  await t.resolves(early.execute.add())
  await t.rejects(addOver(outdated), /certificate/)
})

t.test('a node whose certificate the others refuse says so', async (t) => {
  await nodes[0]!.close()
  held[0] = { ...old, authorities: renewed.authorities }
  nodes[0] = await open(0, secure(0))
  await t.rejects(nodes[0].barrier(), { code: 'STORE_NO_LEADER', message: /certificate/ })
})
