// Virtual time.
import { silentLogger } from '@quorate/base'
import { until } from '@quorate/testkit'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { type Node, openNode } from '../../src/node/open-node.ts'

const both = { 1: 'n1', 2: 'n2' }

async function votersOf({ store }: Node): Promise<number[]> {
  return (await store.members.list()).flatMap(({ id, isVoter }) => (isVoter ? [id] : []))
}

t.test('a controller that lists only itself admits a second one after a restart that lists it', async (t) => {
  const path = t.testdir()
  const network = memoryNetwork()
  const warnings: string[] = []
  const open = (id: number, controllers: Readonly<Record<number, string>>): Promise<Node> =>
    openNode({
      path: `${path}/${id}`,
      id,
      clusterId: 'test',
      roles: ['controller'],
      controllers,
      start: id === 1 ? 'bootstrap' : 'join',
      transport: network.transport(`n${id}`),
      logger: { ...silentLogger, warn: (_, message) => void warnings.push(message) },
    })
  await using alone = await open(1, { 1: 'n1' })
  await alone.ready()
  await using second = await open(2, both)
  const refusal = /node 1 lists only itself .* restart it with node 2 in its list too .*`controllers`/
  await until(() => warnings.some((message) => refusal.test(message)))
  t.same(await votersOf(alone), [1])
  const { quorumId } = alone.store.members.view()
  await alone.close()

  await using first = await open(1, both)
  await Promise.all([first.ready(), second.ready()])
  t.same(await votersOf(second), [1, 2])
  t.equal(second.store.members.view().quorumId, quorumId)
  t.same(
    Array.from(second.store.image.controllers, ({ controllerId }) => controllerId),
    [1, 2],
  )

  await first.close()
  await t.rejects(open(1, { 1: 'n1' }), { code: 'RAFT_VOTER_UNLISTED' })
})
