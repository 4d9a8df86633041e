import { silentLogger, type Logger } from '@quorate/base'
import { memoryNetwork } from '@quorate/transport-memory'
import { manualClock } from '@quorate/base/testing'
import t, { type Test } from 'tap'
import { openNode } from '../../src/node/open-node.ts'
import { differenceOfVoters, whatIsMissing } from '../../src/node/readiness.ts'

const controllers = { 1: 'node-1', 2: 'node-2', 3: 'node-3' }

/** A logger that keeps its warnings. */
function warningsTo(lines: string[]): Logger {
  const logger: Logger = {
    ...silentLogger,
    warn: (_fields, message) => void lines.push(message),
  }
  return logger
}

/** Three controllers under virtual time, which are started one by one. */
function quorum(t: Test) {
  const path = t.testdir()
  const clock = manualClock()
  const network = memoryNetwork({ clock })
  const start = async (id: number, directory = `${id}`) => {
    const warnings: string[] = []
    const node = await openNode({
      path: `${path}/${directory}`,
      id,
      clusterId: 'test',
      roles: ['controller'],
      controllers,
      transport: network.transport(`node-${id}`),
      clock,
      logger: warningsTo(warnings),
    })
    t.teardown(() => node.close())
    const started = { node, warnings, isReady: false }
    void node.ready().then(
      () => (started.isReady = true),
      () => undefined,
    )
    return started
  }
  return { clock, start }
}

t.test('a new controller is ready once all are there, and looks for a quorum until then', async (t) => {
  const { clock, start } = quorum(t)
  const first = await start(1)
  await clock.advance(60_000)
  t.notOk(first.isReady)
  t.ok(first.warnings.includes('looking for a quorum'))

  const second = await start(2)
  await clock.advance(60_000)
  t.notOk(first.isReady || second.isReady)

  const all = [first, second, await start(3)]
  while (!all.every(({ isReady }) => isReady)) await clock.advance(100)
  t.equal(first.node.store.image.clusterId, 'test')

  await clock.settle(Promise.all(all.map(({ node }) => node.close())))
  const majority = [await start(1), await start(2)]
  while (!majority.every(({ isReady }) => isReady)) await clock.advance(100)
  t.equal(majority[0]!.node.store.image.clusterId, 'test', 'from then on, a majority is enough')
})

t.test('what is missing is the first thing that is', async (t) => {
  const own = { id: 1, directoryId: 'a', isLeader: false }
  const quorum = { nodeId: 1, directoryId: 'a', leaderId: 2, members: [{ ...own, isVoter: true }] }
  const registered = { state: 'starting', brokerEpoch: 5 } as const
  const cases = [
    [true, { members: [{ ...own, isVoter: false }] }, undefined, /does not vote: .*add-voter 1 HOST:PORT$/],
    [true, { directoryId: 'b' }, undefined, /voter 1 has the directory a, and this node b\. If .* lost/],
    [true, {}, undefined, /^controller 2 has not confirmed that it is the active controller$/],
    [false, {}, { state: 'starting', brokerEpoch: undefined }, /has not registered this broker$/],
    [false, {}, registered, /still catching up/],
    [false, {}, { ...registered, state: 'recovery' }, /has not unfenced this broker$/],
  ] as const
  for (const [isController, status, broker, text] of cases) {
    t.match(whatIsMissing(isController, { ...quorum, ...status }, broker), text)
  }
})

t.test('a list of controllers that the voters are not is named', async (t) => {
  const members = [1, 2, 3, 4].map((id) => ({ id, isLeader: false, isVoter: id < 4 }))
  t.equal(differenceOfVoters([3, 2, 1], { members }), undefined)
  t.match(
    differenceOfVoters([1, 2], { members }),
    /^the voters are 1, 2, 3, .* with the controllers 1, 2: correct/,
  )
})
