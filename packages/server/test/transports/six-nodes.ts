import assert from 'node:assert/strict'
import { join } from 'node:path'
import { sleep, systemClock } from '@quorate/base'
import { freePort } from '@quorate/base/testing'
import type { Address, Transport } from '@quorate/transport'
import { type Node, openNode } from '../../src/index.ts'
import { createTopics } from '../../src/topics/create-topics.ts'
import { readTopicsFile } from '../../src/topics/topics-file.ts'

/** Addresses on this machine at which nobody listens, by the ids from 1 on. */
export async function freeAddresses(count: number): Promise<Readonly<Record<number, Address>>> {
  const ports = await Promise.all(Array.from({ length: count }, freePort))
  return Object.fromEntries(Array.from(ports, (port, index) => [index + 1, `127.0.0.1:${port}`]))
}

/**
 * Runs the quickstart's cluster in this process: three controllers and three brokers get its topics, the active controller and a
 * broker stop, and both come back.
 *
 * @param transportOf - makes the transport of one node
 * @returns how many topics each node has, once all replicas are in sync again and all images are equal
 */
export async function runSixNodes(
  directory: string,
  transportOf: () => Transport,
): Promise<readonly number[]> {
  const addresses = await freeAddresses(6)
  const controllers = Object.fromEntries(Object.entries(addresses).slice(0, 3))
  const open = (id: number): Promise<Node> =>
    openNode({
      path: join(directory, String(id)),
      id,
      clusterId: 'quickstart',
      roles: [id <= 3 ? 'controller' : 'broker'],
      controllers,
      listen: addresses[id]!,
      transport: transportOf(),
      raft: { electionTimeoutMs: 300 },
      heartbeatIntervalMs: 200,
    })
  const nodes = await Promise.all([1, 2, 3, 4, 5, 6].map(open))
  try {
    await Promise.all(nodes.map((node) => node.ready()))
    const { store } = nodes[3]!
    const { topics } = await readTopicsFile(
      join(import.meta.dirname, '../../../../examples/quickstart/topics.yaml'),
    )
    const created = await createTopics(store, topics)
    assert.deepEqual(
      created.filter((topic) => 'error' in topic),
      [],
    )

    const stopped = [(await store.members.list()).find(({ isLeader }) => isLeader)!.id, 6]
    for (const id of stopped) await nodes[id - 1]!.close()
    await store.execute.createTopics({ topics: [{ name: 'meanwhile' }] })
    for (const id of stopped) nodes[id - 1] = await open(id)

    while (!isSettled(nodes)) await sleep(systemClock, 10)
    for (const node of nodes) assert.deepEqual([...node.store.image.partitions], [...store.image.partitions])
    return nodes.map((node) => node.store.image.topics.size)
  } finally {
    for (const node of nodes.toReversed()) await node.close()
  }
}

function isSettled(nodes: readonly Node[]): boolean {
  const { offset, image } = nodes[3]!.store
  return (
    nodes.every(({ store }) => store.offset === offset) &&
    [...image.partitions].every(({ isr, replicas }) => isr.length === replicas.length)
  )
}
