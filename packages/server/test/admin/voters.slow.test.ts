// Virtual time.
import { rm } from 'node:fs/promises'
import { setTimeout as delay } from 'node:timers/promises'
import { freePort } from '@quorate/base/testing'
import { until } from '@quorate/testkit'
import t from 'tap'
import { connectControllers } from '../../src/admin/controllers.ts'
import { quorumMembersOutput } from '../../src/admin/quorum.ts'
import { openNode } from '../../src/node/open-node.ts'
import { run } from '../cli/quorate.ts'

t.test('voters go, come back, get a new disk and take over by commands, while clients write', async (t) => {
  const path = t.testdir()
  const [one, two, three] = [await freePort(), await freePort(), await freePort()].map(
    (port) => `127.0.0.1:${port}`,
  ) as [string, string, string]
  const controllers = { 1: one, 2: two, 3: three }
  const open = (id: number, start: 'bootstrap' | 'join' = 'bootstrap') =>
    openNode({
      path: `${path}/${id}`,
      id,
      clusterId: 'shop',
      roles: ['controller'],
      controllers,
      start,
    })
  const nodes = await Promise.all([open(1), open(2), open(3)])
  t.teardown(() => Promise.all(nodes.map((node) => node.close())))
  await Promise.all(nodes.map((node) => node.ready()))

  const bootstrap = `${one},${two},${three}`
  await using client = await connectControllers({ bootstrap })
  const entity = [{ entityType: 'user', entityName: 'alice' }]
  let written = 0
  const isOver = new AbortController()
  const writing = (async () => {
    while (!isOver.signal.aborted) {
      const ops = [{ key: 'producer_byte_rate', value: written + 1 }]
      await client.execute.alterClientQuotas({ entries: [{ entity, ops }] })
      written += 1
      await delay(50)
    }
  })()
  const quorum = async (...words: string[]) => {
    const { code, stdout, stderr } = await run(['quorum', ...words, '--json', '--bootstrap', bootstrap])
    t.equal(code, 0, stderr)
    return quorumMembersOutput.parse(JSON.parse(stdout))
  }
  const voters = (members: readonly { readonly id: number; readonly isVoter: boolean }[]) =>
    members.filter(({ isVoter }) => isVoter).map(({ id }) => id)

  t.same(voters(await quorum('remove-voter', '2')), [1, 3])
  t.same(voters(await quorum('add-voter', '2', two)), [1, 2, 3])

  await nodes[2].close()
  await rm(`${path}/3`, { recursive: true })
  nodes[2] = await open(3, 'join')
  t.same(voters(await quorum('add-voter', '3', three)), [1, 2, 3])
  const transferred = await quorum('transfer', '3')
  t.equal(transferred.find(({ isLeader }) => isLeader)?.id, 3)

  const before = written
  await until(() => written >= before + 10)
  isOver.abort()
  await writing
  const { quotas } = await client.execute.listQuotas()
  t.same(quotas[0]?.values, { producer_byte_rate: written }, 'the last write that was acknowledged')
})
