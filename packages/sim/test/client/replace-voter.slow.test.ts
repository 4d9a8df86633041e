import { errorCode } from '@quorate/base'
import t from 'tap'
import { replaceVoter } from '../../src/client/faults.ts'
import { Outcomes } from '../../src/client/outcomes.ts'
import { Quorum } from '../../src/client/quorum.ts'
import { Site } from '../../src/client/site.ts'
import type { Voter } from '../../src/client/voter.ts'

t.test(
  "an operator repeats a removal that was sent on a connection from before the leader's crash",
  async (t) => {
    const site = new Site(1, undefined)
    const quorum = new Quorum(site)
    const [operator, leader, old] = quorum.voters as [Voter, Voter, Voter]
    const elect = async (): Promise<void> => {
      await quorum.heal()
      await site.finish('a transfer', quorum.leader.store.members.transferLeadership(leader.id))
      await quorum.heal()
    }
    await elect()
    await site.finish('a write', operator.store!.execute.add({ id: 1, user: 'operator' }))
    leader.kill(true)
    await elect()
    const { members } = operator.store!
    const outcomes: unknown[] = []
    const remove = (id: number): Promise<void> => {
      const removal = members.remove(id)
      removal.then(
        () => outcomes.push('removed'),
        (error: unknown) => outcomes.push(errorCode(error)),
      )
      return removal
    }
    operator.store = { members: { view: () => members.view(), list: () => members.list(), remove } } as never

    await replaceVoter({ site, quorum, outcomes: new Outcomes(site), users: [] }, old)

    t.strictSame(outcomes, ['STORE_OUTCOME_UNKNOWN', 'removed'])
  },
)
