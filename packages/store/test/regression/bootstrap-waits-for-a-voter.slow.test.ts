// Virtual time.
// STORE_NO_LEADER advised starting a majority, although one was running and waited for the last voter.
import { setTimeout } from 'node:timers/promises'
import t from 'tap'
import { threeNodes } from '../support/three-nodes.ts'
import { definition } from '../support/virtual-quorum.ts'

t.test('STORE_NO_LEADER names the voter for which a bootstrap waits', async (t) => {
  const { open } = await threeNodes(t)
  const waits = { code: 'STORE_NO_LEADER', message: /the first election waits for voter 3;/ }
  const lacksMajority = { code: 'STORE_NO_LEADER', message: /a majority of the voters is running$/ }
  const first = await open(1, definition)
  await t.rejects(first.barrier(), { ...waits, message: /waits for voter 2 and voter 3;/ })

  const second = await open(2, definition)
  for (const node of [second, first]) {
    await t.rejects(node.barrier(), waits)
    await t.rejects(node.execute.stamp({}), waits)
    await t.rejects(node.members.list(), waits)
    t.match((await node.status()).problems[0], waits)
  }

  const third = await open(3, definition)
  await first.barrier()
  await Promise.all([second.close(), third.close()])
  await setTimeout(1_000)
  await t.rejects(first.barrier(), lacksMajority)
})

t.test('an undefined option of Raft does not end the wait', async (t) => {
  const { open } = await threeNodes(t)
  const options = { raft: { waitForAllVoters: undefined } }
  const [first] = await Promise.all([1, 2].map((id) => open(id, definition, options)))
  await setTimeout(60_000)
  await t.rejects(first.barrier(), { message: /the first election waits for voter 3;/ })
})
