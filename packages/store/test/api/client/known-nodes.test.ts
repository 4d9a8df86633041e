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

t.test('a new client takes a leader only together with the id of its store', async (t) => {
  const leader = { term: 1, leaderId: 2, address: 'n2', voters: ['n1', 'n2', 'n3'] }
  let node: object = { ready: false }
  const nodes = new KnownNodes({
    peers: ['n1'],
    clock: manualClock(),
    logger: silentLogger,
    connections: {
      isClosed: false,
      forget() {},
      ask: async () => Buffer.from(JSON.stringify({ ...node, restoredAt: 0, isObserver: false, leader })),
      askTagged: async (_address, message) => ({ message, votersTag: 0 }),
    },
  })
  t.equal(await nodes.leaderAt('n1'), undefined, 'the first record of the quorum is not committed yet')
  node = { ready: false, storeId: 'first' }
  t.same(await nodes.leaderAt('n1'), leader)
  t.equal(nodes.store.id, 'first')
  t.same(nodes.places, leader.voters)
})
