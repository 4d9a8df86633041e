import { setImmediate as turn } from 'node:timers/promises'
import { silentLogger } from '@quorate/base'
import { manualClock } from '@quorate/base/testing'
import t from 'tap'
import { KnownNodes } from '../../../src/api/client/known-nodes.ts'
import { encodeLeader } from '../../../src/protocol/messages/leader-message.ts'

t.test('a lost request does not hold later ones beyond the check of the store', async (t) => {
  const [refused, lost, later] = [Buffer.of(1), Buffer.of(2), Buffer.of(3)]
  const check = Promise.withResolvers<Uint8Array>()
  const nodes = new KnownNodes({
    peers: ['n1'],
    clock: manualClock(),
    logger: silentLogger,
    connections: {
      isClosed: false,
      forget() {},
      ask: () => check.promise,
      async askTagged(_address, message, _timeoutMs, storeId) {
        if (message === lost) await new Promise(() => {})
        if (storeId !== undefined)
          throw Object.assign(new Error('refused'), { code: 'INCONSISTENT_CLUSTER_ID' })
        return { message, votersTag: 0 }
      },
    },
  })
  nodes.store.id = 'first'
  const responses: Uint8Array[] = []
  const send = (message: Uint8Array) => void nodes.askOwn('n1', message).then((each) => responses.push(each))
  send(refused)
  send(lost)
  await turn()
  send(later)
  check.resolve(encodeLeader(undefined))
  await turn()
  t.same(responses, [refused, later])
})

const leader = { term: 1, leaderId: 2, address: 'n2', voters: ['n1', 'n2', 'n3'] }

/** Every node responds with the current fields of `node`. */
function nodesOf(peers: string[], node: object) {
  const common = { restoredAt: 0, ready: false, isObserver: false, leader }
  return new KnownNodes({
    peers,
    clock: manualClock(),
    logger: silentLogger,
    connections: {
      isClosed: false,
      forget() {},
      ask: async () => Buffer.from(JSON.stringify({ ...common, ...node })),
      askTagged: async (_address, message) => ({ message, votersTag: 7 }),
    },
  })
}

for (const peer of ['n1', 'n2'])
  t.test(`a client of ${peer} learns its store from a leader that had no id when it was found`, async (t) => {
    const node = {}
    const nodes = nodesOf([peer], node)
    t.same(await nodes.leaderAt(peer), leader)
    for (const storeId of [undefined, 'first']) {
      Object.assign(node, { storeId })
      await nodes.askOwn('n2', Buffer.of(1))
      await turn()
      t.equal(nodes.store.id, storeId)
    }
    t.same(nodes.places.toSorted(), leader.voters)
  })

for (const isObserver of [false, true])
  t.test(
    `once ${isObserver ? 'an observer' : 'an alias'} responds, only former voters count as unlisted`,
    async (t) => {
      const node = { storeId: 'first', isObserver }
      const nodes = nodesOf(['one', 'other', 'n1'], node)
      await nodes.leaderAt('n1')
      t.same(nodes.places.filter(nodes.isUnlisted), ['one', 'other'])
      await nodes.leaderAt('one')
      t.same(nodes.places.filter(nodes.isUnlisted), [])
      Object.assign(node, { leader: { ...leader, voters: ['n2'] } })
      await nodes.leaderAt('n2')
      t.same(nodes.places.filter(nodes.isUnlisted), ['n1', 'n3'])
    },
  )
