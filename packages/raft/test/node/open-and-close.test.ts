import { silentLogger } from '@quorate/base'
import { openMemorySnapshots } from '@quorate/log/memory'
import t from 'tap'
import { openRaft, type RaftOptions } from '../../src/index.ts'
import { anonymousObserver } from '../../src/options.ts'
import { maxNodeId } from '../../src/messages.ts'
import { manualClock, memoryQuorum } from '../../src/testing/index.ts'

const never = new Promise<never>(() => undefined)
const stateMachine = { apply: () => undefined, leadership: () => undefined }

t.test('close abandons a snapshot, or the loading of one, that never ends', async (t) => {
  const clock = manualClock()
  const snapshots = await openMemorySnapshots()
  let hangs = false
  const options: RaftOptions = {
    ...memoryQuorum({ clock, voters: [1] }).node(1),
    snapshots,
    stateMachine: {
      ...stateMachine,
      load: () => never,
      async *snapshot() {
        yield hangs ? await never : new Uint8Array(1)
      },
    },
  }
  const raft = openRaft(options)
  await clock.advance(100)
  await clock.settle(raft.snapshot())
  await clock.settle(raft.submit(new Uint8Array(1)))
  hangs = true
  const abandoned = t.rejects(raft.snapshot(), { code: 'RAFT_CLOSED' })
  await clock.advance(100)
  await raft.close()
  await abandoned
  t.equal(snapshots.all.length, 1)

  const loading = openRaft(options)
  await clock.advance(100)
  await t.resolves(loading.close())
})

t.test(
  'an id out of range and an unknown option are refused, and an unintended observer causes a warning',
  async (t) => {
    const options = { ...memoryQuorum({ clock: manualClock() }).node(1), stateMachine }
    for (const id of [-2, maxNodeId + 1]) {
      t.throws(() => openRaft({ ...options, id }), { code: 'RAFT_OPTIONS_INVALID' })
    }
    const warningsOf = async (more: object): Promise<string> => {
      const lines: string[] = []
      const logger = { ...silentLogger, warn: (_: object, message: string) => void lines.push(message) }
      await openRaft({ ...options, logger, ...more }).close()
      return lines.join()
    }
    for (const unknown of [{ fetchTimeout: 5 }, { readLease: { duration: 5 } }])
      await t.rejects(warningsOf(unknown), { code: 'RAFT_OPTIONS_INVALID', message: /is unknown/ })
    t.match(await warningsOf({ id: -1 }), /id -1 is an anonymous observer/)
    t.equal(await warningsOf({ id: anonymousObserver, joins: true }), '')
  },
)

t.test('a node that joins says so, and is thus not taken for a bootstrap voter with its id', async (t) => {
  const clock = manualClock()
  const options = memoryQuorum({ clock }).node(3)
  const send = t.capture(options.transport, 'request', options.transport.request.bind(options.transport))
  await using _ = openRaft({ ...options, stateMachine, joins: true })
  await clock.advance(1_000)
  const fetches = send.args().flatMap(([, request]) => (request.type === 'fetch' ? [request.isJoiner] : []))
  t.same(new Set(fetches), new Set([true]))
})
