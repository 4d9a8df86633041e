import { openMemorySnapshots } from '@quorate/log/memory'
import t from 'tap'
import {
  fail,
  failure,
  loggerOf,
  record,
  recordPort,
  reject,
  typesOf,
} from '../../../base/test/support/recorder.ts'
import { memoryLog } from '../../src/testing/index.ts'
import { oneVoter, textsOf } from './voter.ts'

t.test('retainFrom and boundaries.pending are called without arguments after each snapshot', async (t) => {
  const retainFrom = record()
  const pending = record()
  const node = await oneVoter(t).open({}, { retainFrom, boundaries: { isBoundary: () => false, pending } })
  for (const text of ['a', 'b']) {
    await node.write(text)
    await node.snapshot()
  }
  t.strictSame(retainFrom.calls, [[], [], []], 'and once at the start')
  t.strictSame(pending.calls, [[], []])
})

t.test(
  'an exception from retainFrom or boundaries.pending after a snapshot rejects only `snapshot()`',
  async (t) => {
    let isOpen = false
    const broken = () => (isOpen ? fail() : undefined)
    for (const options of [
      { retainFrom: broken },
      { boundaries: { isBoundary: () => false, pending: broken } },
    ]) {
      isOpen = false
      const node = await oneVoter(t).open({}, options)
      isOpen = true
      await t.rejects(node.snapshot(), failure)
      t.equal(await node.write('a'), 'committed')
    }
  },
)

t.test('an exception from retainFrom at the start stops the node', async (t) => {
  const node = await oneVoter(t).open({}, { retainFrom: fail })
  t.equal(await node.failed(), failure)
})

t.test('boundaries.isBoundary gets each committed proposal once, before apply', async (t) => {
  const apply = record()
  const applied: string[][] = []
  const isBoundary = record(() => applied.push(textsOf(apply.calls.flat(2))) < 0)
  const node = await oneVoter(t).open({ apply }, { boundaries: { isBoundary, pending: () => undefined } })
  await node.write('a')
  await node.write('b')
  t.strictSame(isBoundary.calls.map(textsOf), [['a'], ['b']])
  t.strictSame(isBoundary.arities, [1])
  t.strictSame(applied, [[], ['a']])
})

t.test('an exception from boundaries.isBoundary stops the node', async (t) => {
  const node = await oneVoter(t).open({}, { boundaries: { isBoundary: fail, pending: () => undefined } })
  await node.write('a')
  t.equal(await node.failed(), failure)
})

t.test('a leader polls shouldLead without arguments, and stops on its exception', async (t) => {
  let isBroken = false
  const shouldLead = record(() => (isBroken ? fail() : true))
  const { clock, open } = oneVoter(t)
  const node = await open({}, { shouldLead, electionTimeoutMs: 400 })
  const before = shouldLead.calls.length
  await clock.advance(400)
  t.ok(shouldLead.calls.length >= before + 2, 'several times in an election timeout')
  t.strictSame(shouldLead.arities, [0])
  isBroken = true
  t.equal(await node.failed(), failure)
})

t.test('the handler of attachments gets the bytes and the sender, and its calls overlap', async (t) => {
  const { clock, open } = oneVoter(t)
  const leader = await open()
  const observers = [await open({}, { id: 2 }), await open({}, { id: 3 })]
  const handler = record(async (bytes) => {
    await handler.called(2)
    return Uint8Array.of(bytes[0] * 10)
  })
  leader.raft.attachments.serve(handler)
  const sent = observers.map(({ raft }) => raft.attachments.send(1, Uint8Array.of(raft.id)))
  t.strictSame(await clock.settle(Promise.all(sent)), [Uint8Array.of(20), Uint8Array.of(30)])
  t.strictSame(handler.calls, [
    [Uint8Array.of(2), undefined],
    [Uint8Array.of(3), undefined],
  ])
  t.equal(handler.mostAtOnce, 2)
})

t.test('an exception or a rejection from the handler of attachments fails only that `send`', async (t) => {
  const { clock, open } = oneVoter(t)
  const leader = await open()
  const { attachments } = (await open({}, { id: 2 })).raft
  for (const handler of [fail, reject]) {
    leader.raft.attachments.serve(handler)
    await t.rejects(clock.settle(attachments.send(1, Uint8Array.of(1))), { code: 'RAFT_LEADER_UNREACHABLE' })
  }
  t.equal(await leader.write('a'), 'committed')
})

t.test('a logger gets fields and a message, and its exceptions are ignored', async (t) => {
  const write = record(fail)
  const node = await oneVoter(t).open({}, { logger: loggerOf(write) })
  t.equal(await node.write('a'), 'committed')
  t.strictSame(typesOf(write), ['object, string'])
})

t.test('a metrics sink gets a name and a number', async (t) => {
  const metrics = { set: record(), add: record(), record: record() }
  const { clock, open } = oneVoter(t)
  const node = await open({}, { metrics })
  await node.write('a')
  await clock.advance(2_000)
  for (const method of Object.values(metrics)) t.strictSame(typesOf(method), ['string, number'])
})

t.test('the ports get the arguments that their interfaces declare', async (t) => {
  const voter = oneVoter(t)
  const clock = recordPort(voter.clock)
  const log = recordPort(memoryLog())
  const snapshots = recordPort(await openMemorySnapshots())
  const leader = await voter.open(
    {},
    { clock: clock.port, log: log.port, snapshots: snapshots.port, snapshotRetainCount: 1 },
  )
  for (const text of ['a', 'b']) {
    await leader.write(text)
    await leader.snapshot()
  }
  const transport = recordPort(voter.quorum.network.transport(2))
  const random = record(() => 0.5)
  await voter.open({}, { id: 2, transport: transport.port, random, voters: [1, 2] })
  t.has(clock.most, { now: 0, wallTime: 0, setTimer: 2 })
  t.has(log.most, { write: 1, deleteBefore: 1 })
  t.has(snapshots.most, { create: 1, delete: 1 })
  t.has(transport.most, { serve: 1, request: 3 })
  t.strictSame(random.arities, [0])
})
