// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import t from 'tap'
import { backupStore } from '../../src/index.ts'
import { people } from '../support/people.ts'
import { delayHistory } from '../support/slow-history.ts'
import { threeNodes } from '../support/three-nodes.ts'

t.test(
  'a backup by a node without `history` warns if its quorum fails before the history is on',
  async (t) => {
    delayHistory(t, 5_000)
    const { open, logged, peers } = await threeNodes(t)
    const options = { commandTimeoutMs: 20_000, peers: { 1: peers[1], 2: peers[2] } }
    const [store, other] = await Promise.all([
      open(1, people, options),
      open(2, people, { ...options, history: 'permanent' }),
    ])
    await other.members.transferLeadership(2)
    await store.execute.note({ user: 'ann', text: 'first' })
    const backup = backupStore(store, `${t.testdirName}/backup`)
    // The backup has passed its barrier, and the leader has yet to switch the history on.
    await sleep(500)
    await other.close()
    await backup
    t.match(
      logged.filter(({ message }) => message.startsWith('the backup')),
      [{ code: 'STORE_NO_LEADER', message: /no events/ }],
    )
  },
)
