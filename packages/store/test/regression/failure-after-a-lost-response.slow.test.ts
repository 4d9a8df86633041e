import { errorCode } from '@quorate/base'
import t, { type Test } from 'tap'
import { MigrationRunner } from '../../src/node/schema/migration-runner.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { threeVoters } from '../support/client-site.ts'

const row = { id: 10, text: '' }
const outcomeOf = (call: Promise<unknown>) => call.then(() => 'done', errorCode)

/** From now on, every node refuses `put` as it does during a migration. */
function closeTable(t: Test): void {
  const refusal = { kind: 'failed', code: 'STORE_UPGRADE_PENDING', message: '' }
  t.capture(MigrationRunner.prototype, 'hold', (command: string) =>
    command === 'put' ? Promise.resolve(refusal) : undefined,
  )
}

/** A client repeats a command whose first attempt is still pending on the leader, and commits afterwards. */
async function repeatPending(t: Test, between: () => void, options?: object): Promise<unknown[]> {
  const { clock, network, nodes, connect } = await threeVoters(t, {}, options)
  const { client } = connect(['n1'])
  await clock.settle(client.execute.count({}))
  for (const follower of ['n2', 'n3']) network.block(follower, 'n1')
  const call = outcomeOf(client.execute.put(row))
  await clock.advance(20)
  between()
  await clock.advance(900)
  network.heal()
  await clock.advance(5_000)
  return [await call, nodes[1].image.notes.size]
}

t.test('a leader does not refuse the repetition of a pending command', async (t) => {
  t.same(await repeatPending(t, () => closeTable(t)), ['done', 11])
})

t.test(
  'an error of commandNeeds for the repetition of a pending command is an unknown outcome',
  async (t) => {
    let isBroken = false
    const commandNeeds = (): Any[] => {
      if (isBroken) throw new Error('the rules are unavailable')
      return []
    }
    const authorization = { commandNeeds, isAllowed: () => true }
    t.same(await repeatPending(t, () => (isBroken = true), { authorization }), ['STORE_OUTCOME_UNKNOWN', 11])
  },
)

t.test('a follower that refuses to repeat a committed command reports an unknown outcome', async (t) => {
  const { clock, network, nodes, lead } = await threeVoters(t)
  await clock.settle(nodes[3].execute.count({}))
  network.block('n1', 'n3')
  const call = outcomeOf(nodes[3].execute.put(row))
  await clock.advance(20)
  closeTable(t)
  await lead(2)
  t.same([await clock.settle(call), nodes[2].image.notes.size], ['STORE_OUTCOME_UNKNOWN', 11])
})

t.test('adding a voter has an unknown outcome if the response is lost', async (t) => {
  const { clock, network, nodes, connect, open } = await threeVoters(t)
  await clock.settle(open(4))
  await clock.settle(nodes[4].barrier())
  const { client } = connect(['n1'])
  await clock.settle(client.members.list())
  network.block('n1', 'client')
  t.equal(await clock.settle(outcomeOf(client.members.add(4, 'n4'))), 'STORE_OUTCOME_UNKNOWN')
  t.ok(nodes[1].members.view().members.some(({ id, isVoter }: Any) => id === 4 && isVoter))
})
