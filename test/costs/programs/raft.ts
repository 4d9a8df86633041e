import assert from 'node:assert/strict'
import { openMemoryLog } from '@quorate/log/memory'
import { openRaft, type RaftNode } from '@quorate/raft'
import { rpcTransport } from '@quorate/raft-rpc'
import { rpcClient, serveRpc } from '@quorate/transport'
import { freshFetches } from '../setup/fresh-fetches.ts'
import { atOnce, oneByOne } from '../setup/repeat.ts'
import type { World } from '../world.ts'

export async function run(world: World): Promise<void> {
  const { bytes, pauseMs, roundTripMs } = world.setting
  const voters = [1, 2, 3]
  const peers = new Map(voters.map((id) => [id, `node-${id}:7000`]))

  async function open(id: number): Promise<RaftNode> {
    const host = `node-${id}`
    const ports = world.ports(host)
    const { clock, random } = ports
    const transport = world.transport(host)
    const quorum = world.own(
      rpcTransport({ peers, connect: (address) => rpcClient({ transport, address, clock, random }) }),
    )
    world.own(await serveRpc({ transport, address: `${host}:7000`, handlers: quorum.handlers }))
    return world.own(
      openRaft({
        ...ports,
        id,
        directoryId: `disk-${id}`,
        clusterId: 'costs',
        voters,
        log: await openMemoryLog(),
        transport: quorum,
        metrics: world.metrics,
        stateMachine: { apply: () => world.called(), leadership: () => world.called() },
      }),
    )
  }

  const nodes = await Promise.all(voters.map(open))
  const leads = (node: RaftNode): boolean => node.leadership.leaderId === node.id
  await world.until(() => nodes.some(leads))
  const leader = nodes.find(leads)!
  const follower = nodes.find((node) => node !== leader)!
  const commit = async (size: number, node = leader): Promise<void> =>
    assert.equal((await node.submit(new Uint8Array(size))).status, 'committed')

  await world.step('the first commit after the election', () => commit(bytes))
  await world.sleep(4 * roundTripMs)
  await world.step('40 commits, one by one', () => oneByOne(40, () => commit(bytes)))
  await world.step('the first commit of 100 KB', () => commit(100_000))
  await world.sleep(pauseMs)
  await world.step('100 KB again, after a quiet time', () => commit(100_000))
  await world.step('a read on the leader', () => leader.read())
  await world.step('100 reads at once on a follower', () => atOnce(100, () => follower.read()))
  await world.step('an idle minute', () => world.sleep(60_000))
  await world.step(
    'an observer catches up',
    async () => {
      const observer = await open(4)
      await world.until(() => observer.status().appliedOffset >= leader.nextOffset)
    },
    freshFetches(world, () => leader.read()),
  )
  await world.step('a transfer of the leadership, and a commit', async () => {
    await leader.transferLeadership(follower.id)
    await world.until(() => leads(follower))
    await commit(bytes, follower)
  })
}
