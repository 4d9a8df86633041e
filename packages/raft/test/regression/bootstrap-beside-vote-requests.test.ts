// Empty voters formed a second quorum while they were refusing the requests of a voter with the log.
import { silentLogger } from '@quorate/base'
import t, { type Test } from 'tap'
import { openRaft, type RaftNode } from '../../src/index.ts'
import { manualClock, memoryLog, memoryQuorum, seededRandom } from '../../src/testing/index.ts'

const staleAddress = 99
const leads = (node: RaftNode): boolean => node.status().role === 'leader'

/** Voters 1 and 2 lose their disks, and get a stale address for voter 3. Its requests arrive at `reached`. */
async function wipeTwo(t: Test, reached: readonly number[]) {
  const clock = manualClock()
  const quorum = memoryQuorum({ clock, random: seededRandom(1) })
  const codes = new Set<string | undefined>()
  let isWiped = false
  function open(id: number, address = id): RaftNode {
    const inner = quorum.network.transport(address)
    const route = (to: number): number => {
      if (!isWiped) return to
      if (to === 3) return staleAddress
      return address !== 3 || reached.includes(to) ? to : staleAddress + 1
    }
    const node = openRaft({
      ...quorum.node(id),
      ...(isWiped && { log: memoryLog(), directoryId: `new-${id}` }),
      electionBackoffMaxMs: 50,
      logger: { ...silentLogger, warn: ({ code }: { code?: string }) => void codes.add(code) },
      transport: { ...inner, request: (to, request, limits) => inner.request(route(to), request, limits) },
      stateMachine: { apply() {}, leadership() {} },
    })
    t.teardown(() => clock.settle(node.close()))
    return node
  }
  const [first, second, survivor] = [open(1), open(2), open(3)]
  await clock.advance(1_000)
  await clock.settle(Promise.all([first.close(), second.close()]))
  isWiped = true
  return { clock, codes, open, survivor, empty: [open(1), open(2)] }
}

for (const reached of [[1, 2], [1], [2]])
  t.test(`empty voters wait while the voter with the log reaches ${reached.join(' and ')}`, async (t) => {
    const { clock, codes, survivor, empty } = await wipeTwo(t, reached)
    await clock.advance(5_000)
    t.notOk(empty.some(leads))
    t.ok(codes.has('QUORUM_EXISTS'))

    await clock.settle(survivor.close())
    await clock.advance(2_000)
    t.ok(empty.some(leads), 'nothing is stored, so they bootstrap once it has stopped')
  })

t.test('a forgotten voter does not delay a new start of all voters', async (t) => {
  const { clock, open, empty } = await wipeTwo(t, [1, 2])
  await clock.advance(400)
  empty.push(open(3, staleAddress))
  await clock.advance(300)
  t.ok(empty.some(leads))
})
