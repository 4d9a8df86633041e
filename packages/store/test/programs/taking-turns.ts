import { silentLogger } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import t, { type Test } from 'tap'
import { connectStore, type Ordering } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { range, sizable } from '../support/notes.ts'
import { openStore } from '../support/patient.ts'

/** Tests the clients of nodes that cannot reach each other, and therefore take turns as the leader of a shared log. */
export function takingTurnsOn(logOf: (name: string) => Ordering | Promise<Ordering>, label = ''): void {
  /** Each node has written a row, and the last one leads. */
  async function openThree(t: Test) {
    const name = `turns-${stores++}`
    const peers: string[] = []
    const nodes: Any[] = []
    for (const id of range(3)) {
      const listen = await freeAddress()
      const log = await logOf(name)
      const node = await openStore(sizable, { log, clientListeners: [{ listen }], logger: silentLogger })
      t.teardown(() => node.close())
      await node.execute.put({ id, text: '' })
      peers.push(listen)
      nodes.push(node)
    }
    const rows = async (): Promise<number> => {
      await nodes[0].barrier()
      return nodes[0].image.notes.size - 3
    }
    return { peers, nodes, rows }
  }

  for (const [title, known] of Object.entries({
    'a client knows every node': [[0, 1, 2]],
    'a client knows every node but the leader': [[0, 1]],
    'three clients know every node': range(3).map((first) => range(3).map((at) => (first + at) % 3)),
    'twelve clients know one node each': range(12).map((client) => [client % 3]),
  }))
    t.test(`commands commit if ${title}${label}`, async (t) => {
      const { peers, rows } = await openThree(t)
      await Promise.all(
        known.map((indexes, client) =>
          writeFive(
            indexes.map((at) => peers[at]!),
            client,
          ),
        ),
      )
      t.equal(await rows(), 5 * known.length)
    })

  t.test(`a client that knows every node outlasts the leader${label}`, async (t) => {
    const { peers, nodes, rows } = await openThree(t)
    await using client = connectStore(sizable, { peers, logger: silentLogger })
    await client.execute.put({ id: 10, text: '' })
    await nodes[2].close()
    await client.execute.put({ id: 11, text: '' })
    t.equal(await rows(), 2)
  })
}

let stores = 0

async function writeFive(peers: readonly string[], number: number): Promise<void> {
  await using client = connectStore(sizable, { peers, logger: silentLogger })
  for (const row of range(5)) await client.execute.put({ id: 10 + 5 * number + row, text: '' })
}
