// Virtual time.
// Own process: it replaces `dns.lookup`.
import dns from 'node:dns'
import { isIP } from 'node:net'
import { systemClock as clock, systemRandom as random } from '@quorate/base'
import { freePort } from '@quorate/base/testing'
import { openRaft } from '@quorate/raft'
import { memoryLog } from '@quorate/raft/testing'
import { until } from '@quorate/testkit'
import { rpcClient, serveRpc } from '@quorate/transport'
import { tcp } from '@quorate/transport-tcp'
import t from 'tap'
import { rpcTransport } from '../src/index.ts'

/** Like libuv, it runs two lookups at a time. Those of `n3.test` get no answer from `silence` until `failAll`. */
function mockResolver() {
  const queue: (() => void)[] = []
  const silent: (() => void)[] = []
  let silentName: string | undefined
  const run = () => {
    while (silent.length < 2 && queue.length > 0) queue.shift()!()
  }
  function lookup(name: string, { all }: { all?: boolean }, done: (...result: unknown[]) => void) {
    const answer = () =>
      setImmediate(done, null, all ? [{ address: '127.0.0.1', family: 4 }] : '127.0.0.1', 4)
    if (isIP(name) !== 0) return answer()
    queue.push(name === silentName ? () => silent.push(() => done(new Error('EAI_AGAIN'))) : answer)
    return run()
  }
  return {
    lookup,
    silence: () => void (silentName = 'n3.test'),
    failAll: () => silent.splice(0).forEach((fail) => fail()),
  }
}

t.test('two voters commit after a restart, although the name of the third gets no answer', async (t) => {
  const resolver = mockResolver()
  t.intercept(dns, 'lookup', { value: resolver.lookup })
  const ports = [await freePort(), await freePort(), await freePort()]
  const peers = new Map(ports.map((port, index) => [index + 1, `n${index + 1}.test:${port}`]))
  const logs = [memoryLog(), memoryLog(), memoryLog()]
  let isSilent = false
  let abandoned = 0

  async function open(id: number) {
    const transport = tcp()
    const connect: typeof transport.connect = (address, options) =>
      isSilent && address.startsWith('n3.')
        ? tcp({ connectTimeoutMs: 20 })
            .connect(address, options)
            .finally(() => (abandoned += 1))
        : transport.connect(address, options)
    const quorum = rpcTransport({
      peers,
      connect: (address) => rpcClient({ transport: { ...transport, connect }, address, clock, random }),
    })
    const server = await serveRpc({
      transport,
      address: `127.0.0.1:${ports[id - 1]}`,
      handlers: [...quorum.handlers],
    })
    const raft = openRaft({
      id,
      directoryId: `disk-${id}`,
      clusterId: 'names',
      voters: [...peers.keys()].map((voter) => ({ id: voter, directoryId: `disk-${voter}` })),
      log: logs[id - 1]!,
      transport: quorum,
      stateMachine: { apply: () => undefined, leadership: () => undefined },
    })
    const close = async () => {
      for (const part of [raft, server, quorum]) await part.close()
    }
    t.teardown(close)
    return { raft, close }
  }
  const commits = (...nodes: Awaited<ReturnType<typeof open>>[]) =>
    until(async () => {
      const outcomes = await Promise.all(nodes.map(({ raft }) => raft.submit(Buffer.from('a'))))
      return outcomes.some(({ status }) => status === 'committed')
    })

  const all = [await open(1), await open(2), await open(3)]
  await commits(...all)
  for (const node of all) await node.close()
  resolver.silence()
  isSilent = true

  const [first, second] = [await open(1), await open(2)]
  await commits(first, second)
  await until(() => abandoned >= 6)
  await second.close()
  await t.resolves(commits(first, await open(2)))
  resolver.failAll()
})
