import { sleep } from '@quorate/base'
import { seededRandom } from '@quorate/base/testing'
import t, { type Test } from 'tap'
import { connectStore } from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { range } from '../../support/notes.ts'
import { definition, virtualQuorum } from '../../support/virtual-quorum.ts'

const text = 'x'.repeat(1_000)
const listeners = ['listener-2', 'listener-3', 'listener-1']
const limits = {
  maxPendingCommands: 1_000,
  maxBatchBytes: 1e6,
  maxSteps: 10,
  maxBytes: 1e6,
  maxStateBytes: 1e6,
}

/** A client of a quorum that node 1 leads, and the requests that it sends after its first command. */
async function connected(t: Test, peers: string[], uplink?: { freeMs: number; bytesPerMs: number }) {
  const quorum = await virtualQuorum(t, () => ({ limits }))
  const inner = quorum.network.transport('client')
  const sent: { address: string; bytes: number }[] = []
  const connections: { close(): Promise<void> }[] = []
  const connect = async (address: string, options: Any) => {
    const connection = await inner.connect(address, options)
    connections.push(connection)
    const request = connection.request.bind(connection)
    connection.request = (frame, more) => {
      const bytes = Buffer.concat([frame].flat())
      sent.push({ address, bytes: bytes.length })
      if (uplink === undefined) return request(frame, more)
      const nowMs = quorum.time.now()
      uplink.freeMs = Math.max(uplink.freeMs, nowMs) + bytes.length / uplink.bytesPerMs
      return sleep(quorum.time, uplink.freeMs - nowMs).then(() => request(bytes, more))
    }
    return connection
  }
  const transport = { connect, listen: inner.listen.bind(inner) }
  const client = connectStore(definition, { peers, transport, clock: quorum.time, random: seededRandom(2) })
  t.teardown(() => quorum.time.settle(client.close()))
  await quorum.time.settle(client.execute.stamp({}))
  sent.length = 0
  return { ...quorum, client, sent, connections }
}

for (const gapMs of [0, 2])
  t.test(
    `a client does not flood a leader whose followers pause, with ${gapMs} ms between commands`,
    async (t) => {
      const { client, sent, time, faults } = await connected(t, ['node-1'])
      const pause = new Promise<void>((resolve) => time.setTimer(1_200, resolve))
      for (const id of [2, 3]) faults(id).sync = () => pause
      const calls = []
      for (const id of range(500)) {
        calls.push(client.execute.put({ id, text }))
        if (gapMs > 0) await time.advance(gapMs)
      }
      await time.settle(Promise.all(calls))
      const bytes = sent.reduce((sum, each) => sum + each.bytes, 0)
      t.ok(bytes < 1.2 * 500 * text.length, `${bytes} bytes`)
    },
  )

t.test('pipelined commands keep their order when a client moves to another listener', async (t) => {
  const { client, time, network } = await connected(t, listeners)
  network.block('client', 'node-2')
  const calls = []
  for (const _ of range(50)) {
    calls.push(client.execute.stamp({}))
    await time.advance(20)
  }
  const times = await time.settle(Promise.all(calls))
  t.same(
    times,
    times.toSorted((a, b) => a - b),
  )
})

t.test('a slow leader moves a client to another listener only twice a second', async (t) => {
  const { client, sent, time, faults } = await connected(t, listeners)
  const pause = sleep(time, 1_200)
  for (const id of [2, 3]) faults(id).sync = () => pause
  const calls = []
  for (const id of range(10)) {
    calls.push(client.execute.put({ id, text }))
    await time.advance(40)
  }
  await time.settle(Promise.all(calls))
  t.same(
    sent.map(({ address }) => address).filter((each, at, all) => each !== all[at - 1]),
    listeners,
  )
})

t.test('probes do not keep the queue of a slow uplink from draining', async (t) => {
  const uplink = { freeMs: 0, bytesPerMs: 64 }
  const { client, sent, time } = await connected(t, ['node-1'], uplink)
  uplink.freeMs = time.now() + 1_500
  const calls = []
  for (const id of range(400)) {
    calls.push(client.execute.put({ id, text }).catch(({ code }) => code))
    await time.advance(22)
  }
  t.same(new Set(await time.settle(Promise.all(calls))), new Set([undefined]))
  const bytes = sent.reduce((sum, each) => sum + each.bytes, 0)
  t.ok(bytes < 1.2 * 400 * text.length, `${bytes} bytes`)
})

t.test('a command is not sent again while it occupies a slow uplink', async (t) => {
  const { client, sent, time } = await connected(t, ['node-1'], { freeMs: 0, bytesPerMs: 3 })
  await time.settle(client.execute.put({ id: 0, text: text.repeat(7) }))
  t.equal(sent.filter(({ bytes }) => bytes > text.length).length, 1)
})

t.test('a lost burst is sent over a slow uplink only once more', async (t) => {
  const uplink = { freeMs: 0, bytesPerMs: Infinity }
  const { client, sent, time, network } = await connected(t, ['node-1'], uplink)
  await time.settle(Promise.all([2, 3].map((id) => client.view(`node-${id}`))))
  network.block('client', 'node-1')
  const calls = range(50).map((id) => client.execute.put({ id, text }))
  await time.advance(200)
  network.heal()
  uplink.bytesPerMs = 20
  sent.length = 0
  await time.settle(Promise.all(calls))
  const bytes = sent.reduce((sum, each) => sum + each.bytes, 0)
  t.ok(bytes < 1.2 * 50 * text.length, `${bytes} bytes`)
})

t.test('a single command that is lost after a slow one is sent again at once', async (t) => {
  const { client, time, network, faults } = await connected(t, ['node-1'])
  const pause = new Promise<void>((resolve) => time.setTimer(700, resolve))
  for (const id of [2, 3]) faults(id).sync = () => pause
  await time.settle(client.execute.stamp({}))
  network.block('client', 'node-1')
  const call = client.execute.stamp({})
  await time.advance(100)
  network.heal()
  await t.resolves(time.settle(call, 700))
})

for (const lossMs of [100, 1_000, 1_600, 2_700])
  t.test(`commands whose frames are lost for ${lossMs} ms run in their order`, async (t) => {
    const { client, time, network, node } = await connected(t, ['node-1'])
    network.block('client', 'node-1')
    const calls = range(50).map((index) => client.execute.put({ id: 0, text: text + index }))
    await time.advance(lossMs)
    network.heal()
    await time.settle(Promise.all(calls), 700)
    t.equal(node(1).image.notes.get(0).text, text + 49)
  })

t.test('after a lost question for the leader, all commands are sent again without a probe', async (t) => {
  const { client, time, network, faults, sent } = await connected(t, ['node-1'])
  await time.settle(Promise.all([2, 3].map((id) => client.view(`node-${id}`))))
  network.partition(['client'], ['node-1', 'node-2', 'node-3'])
  const calls = range(50).map((id) => client.execute.put({ id, text }))
  await time.advance(2_400)
  const pause = sleep(time, 700)
  for (const id of [2, 3]) faults(id).sync = () => pause
  network.heal()
  sent.length = 0
  await time.advance(600)
  t.ok(sent.reduce((sum, each) => sum + each.bytes, 0) > 50 * text.length)
  await time.settle(Promise.all(calls))
})

t.test('a light client asks for the voters only when they have changed', async (t) => {
  const { client, sent, time, node } = await connected(t, ['node-1'])
  const requestsFor = async (calls: number) => {
    sent.length = 0
    for (const _ of range(calls)) await Promise.all([client.execute.stamp({}), time.advance(200)])
    return sent.length
  }
  t.equal(await requestsFor(150), 151)
  await time.settle(node(1).members.remove(3))
  t.equal(await requestsFor(1), 2, 'the first response shows the change')
  t.equal(await requestsFor(10), 10)
})

t.test('status and view use only the peers, and reads return to a peer', async (t) => {
  const { client, sent, time, network } = await connected(t, ['node-2'])
  const read = (maxMs?: number) => time.settle(client.read.echo({ bytes: 1 }), maxMs)
  network.block('client', 'node-2')
  t.equal(await read(), 'x')
  await t.rejects(time.settle(client.status()), { code: 'STORE_UNREACHABLE' })
  await t.rejects(time.settle(client.view()), { code: 'STORE_UNREACHABLE' })
  t.equal(await read(50), 'x', 'a read does not wait for the silent peer')
  network.heal()
  await time.advance(7_000)
  await read()
  sent.length = 0
  for (const _ of range(10)) await read()
  t.same(new Set(sent.map(({ address }) => address)), new Set(['node-2']))
  t.equal((await time.settle(client.status())).nodeId, 2)
})

t.test('reads do not return to a peer that is behind, even after a status', async (t) => {
  const { client, sent, time, network } = await connected(t, ['node-2'])
  const read = () => time.settle(client.read.echo({ bytes: 1 }))
  network.partition(['node-2'], ['node-1', 'node-3', 'client'])
  await read()
  network.heal()
  network.partition(['node-2'], ['node-1', 'node-3'])
  await time.advance(7_000)
  t.match(await time.settle(client.status()), { nodeId: 2, ready: false })
  sent.length = 0
  for (const _ of range(10)) await read()
  t.ok(sent.filter(({ address }) => address !== 'node-2').length >= 10)
})

t.test('a command on a new connection waits only for ApiVersions', async (t) => {
  const { client, sent, time, connections } = await connected(t, ['node-1'])
  await time.advance(1_000)
  await time.settle(client.execute.stamp({}))
  await time.advance(1_000)
  await time.settle(Promise.all(connections.map((connection) => connection.close())))
  await time.advance(100)
  sent.length = 0
  await time.settle(client.execute.stamp({}))
  t.equal(sent.length, 3, 'an attempt on the closed connection, ApiVersions and the command')
})

t.test('probes of a peer that stays unusable back off', async (t) => {
  const { client, sent, time, network } = await connected(t, ['node-2'])
  const read = () => time.settle(client.read.echo({ bytes: 1 }))
  network.partition(['node-2'], ['node-1', 'node-3', 'client'])
  await read()
  network.heal()
  network.partition(['node-2'], ['node-1', 'node-3'])
  for (const _ of range(120)) await read().then(() => time.advance(500))
  const probes = sent.filter(({ address }) => address === 'node-2').length
  t.ok(probes < 25, `${probes} probes in a minute`)
})
