// Virtual time.
import { sleep, systemClock } from '@quorate/base'
import { until } from '@quorate/testkit'
import { RpcError, TransportError } from '@quorate/transport'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { Caller } from '../../../src/client/calls/caller.ts'
import { Forwarder } from '../../../src/client/calls/forwarder.ts'
import { connectStore, openStore } from '../../../src/index.ts'
import { encodeReplies } from '../../../src/protocol/messages/command-messages.ts'
import { nodeNotReady } from '../../../src/protocol/not-executed.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { idsOf, sizable } from '../../support/notes.ts'

t.test('a command that reached nobody fails with STORE_NO_LEADER', async (t) => {
  const path = t.testdir()
  const network = memoryNetwork()
  const on = (host: string) => ({
    peers: { 1: 'one' },
    transport: network.transport(host),
    commandTimeoutMs: 1_000,
  })
  await using leader = await openStore(sizable, { ...on('one'), path, id: 1 })
  const raft = { fetchTimeoutMs: 30_000 }
  await using observer = await openStore(sizable, {
    ...on('two'),
    raft,
    clientListeners: [{ listen: 'front' }],
  })
  await using client = connectStore(sizable, on('client'))
  await using behind = connectStore(sizable, { ...on('behind'), peers: ['front'] })
  const callers = [client, observer, behind]
  await observer.barrier()
  for (const { execute } of callers) await execute.put({ id: 1, text: '' })
  await leader.close()
  await sleep(systemClock, 100)
  const code = 'STORE_NO_LEADER'
  await Promise.all([
    ...callers.map(({ execute }) => t.rejects(execute.put({ id: 2, text: '' }), { code })),
    t.rejects(client.members.transferLeadership(), { code }),
  ])
})

t.test('a command that may have been executed never fails with STORE_NO_LEADER', async (t) => {
  const refused = new TransportError('TRANSPORT_REFUSED', 'refused')
  const lost = new TransportError('TRANSPORT_DISCONNECTED', 'lost')
  const codeAfter = (first: Error | Uint8Array): Promise<string> => {
    const outcomes = [first]
    const forwarder = new Forwarder(async () => {
      const outcome = outcomes.shift() ?? refused
      if (outcome instanceof Error) throw outcome
      return outcome
    })
    const send = forwarder.forward.bind(forwarder)
    const caller = new Caller({ clock: systemClock, random: () => 0, timeoutMs: 500, offset: () => 0, send })
    caller.leadership({ term: 1, leaderId: 1, isOwn: false })
    return caller.call('put', new Uint8Array(), String).catch(({ code }) => code)
  }
  const withoutDetails = new RpcError('NODE_NOT_READY', 'the leader does not respond')
  const uncertain = [lost, nodeNotReady('', lost), withoutDetails, encodeReplies([{ kind: 'pending' }])]
  t.same(new Set(await Promise.all(uncertain.map(codeAfter))), new Set(['STORE_OUTCOME_UNKNOWN']))
  const certain = [refused, nodeNotReady('', refused), nodeNotReady('')]
  t.same(new Set(await Promise.all(certain.map(codeAfter))), new Set(['STORE_NO_LEADER']))
})

t.test('a client follows the voters as they are replaced, unless it uses a client listener', async (t) => {
  const path = t.testdir()
  const network = memoryNetwork()
  const open = (id: number, more: object) =>
    openStore(sizable, {
      path: `${path}/${id}`,
      id,
      transport: network.transport(`n${id}`),
      history: 'permanent',
      ...more,
    } as Any)
  await using alone = await open(1, { peers: { 1: 'n1' } })
  await alone.barrier()
  await alone.close()
  await using first = await open(1, { peers: { 1: 'n1', 2: 'n2' }, clientListeners: [{ listen: 'front' }] })
  const transport = network.transport('client')
  await using client = connectStore(sizable, { peers: ['n1'], transport })
  await using behind = connectStore(sizable, { peers: ['front'], transport })
  await client.execute.say({ from: 0, bytes: 1 })
  await using second = await open(2, { peers: { 1: 'n1', 2: 'n2' }, start: 'join' })
  await second.members.join()
  await sleep(systemClock, 150)
  await client.execute.say({ from: 1, bytes: 1 })
  await behind.execute.say({ from: 2, bytes: 1 })
  await first.members.transferLeadership(2)
  await second.members.remove(1, { force: true })
  await until(() => second.members.view().members.filter(({ isVoter }) => isVoter).length === 1)
  await first.close()
  await sleep(systemClock, 100)

  t.equal(await client.read.echo({ bytes: 1 }), 'x')
  await client.execute.say({ from: 3, bytes: 1 })
  t.same(await idsOf(client.events()), [0, 1, 2, 3])
  t.match(
    (await client.members.list()).filter(({ isVoter }) => isVoter),
    [{ id: 2 }],
  )
  await t.rejects(behind.read.echo({ bytes: 1 }), { code: 'STORE_UNREACHABLE' })
})

t.test('a client does not use another store at the address of a removed voter', async (t) => {
  const path = t.testdir()
  const network = memoryNetwork()
  const open = (name: string, id: number, peers: object, more: object = {}) =>
    openStore(sizable, {
      path: `${path}/${name}`,
      id,
      peers,
      transport: network.transport(`n${id}`),
      history: 'permanent',
      ...more,
    } as Any)
  await using alone = await open('first', 1, { 1: 'n1' })
  await alone.barrier()
  await alone.close()
  await using first = await open('first', 1, { 1: 'n1', 2: 'n2' })
  await using second = await open('second', 2, { 1: 'n1', 2: 'n2' }, { start: 'join' })
  await second.members.join()
  const transport = network.transport('client')
  await using client = connectStore(sizable, { peers: ['n1'], transport, commandTimeoutMs: 1_000 })
  await client.execute.say({ from: 0, bytes: 1 })
  await first.members.remove(2, { force: true })
  await second.close()
  await using other = await open('other', 2, { 2: 'n2' })
  await other.execute.say({ from: 7, bytes: 1 })
  await first.close()
  await sleep(systemClock, 100)

  await t.rejects(client.execute.say({ from: 1, bytes: 1 }), { code: 'STORE_NO_LEADER' })
  await t.rejects(client.read.echo({ bytes: 1 }), { code: 'STORE_UNREACHABLE' })
  await t.rejects(idsOf(client.events()), { code: 'STORE_UNREACHABLE' })
  await using again = await open('first', 1, { 1: 'n1' })
  await again.barrier()
  await client.execute.say({ from: 2, bytes: 1 })
  t.same(await idsOf(client.events()), [0, 2])
  t.same(await idsOf(other.events()), [7])
})
