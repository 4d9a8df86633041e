import {
  createMemorySnapshotDirectory,
  createMemoryStorage,
  type MemorySnapshotDirectory,
  type MemoryStorage,
  openMemoryLog,
  openMemorySnapshots,
} from '@quorate/log/memory'
import t, { type Test } from 'tap'
import { isControlBatch, openRaft, type RaftOptions, type RaftRequest } from '../../src/index.ts'
import { manualClock, memoryQuorum, seededRandom } from '../../src/testing/index.ts'

/** Three voters that retain their log from `retainFrom`, and have the snapshots [a], [a, b] and [a, b, c] before the word d. */
async function setUp(t: Test, retainFrom: 'start' | 'first snapshot', shared: Partial<RaftOptions> = {}) {
  const clock = manualClock()
  const quorum = memoryQuorum({ clock, random: seededRandom(1) })
  const disks = new Map<number, { storage: MemoryStorage; directory: MemorySnapshotDirectory }>()
  let from = 0

  async function open(id: number, options: Partial<RaftOptions> = {}) {
    const disk = disks.get(id) ?? {
      storage: createMemoryStorage(),
      directory: createMemorySnapshotDirectory(),
    }
    disks.set(id, disk)
    const log = await openMemoryLog({ storage: disk.storage })
    const snapshots = await openMemorySnapshots({ directory: disk.directory })
    const { transport, ...base } = quorum.node(id)
    const seen = { state: [] as string[], given: [] as string[], requests: 0, errors: [] as unknown[] }
    const hooks = { onRequest: (_request: RaftRequest): unknown => undefined }
    const ignore = (): void => undefined
    const raft = openRaft({
      ...base,
      log,
      snapshots,
      joins: id > 3,
      retainFrom: () => from,
      skipsRetainedLog: true,
      fetchMaxBytes: 1,
      snapshotFetchMaxBytes: 100,
      logger: {
        debug: ignore,
        info: ignore,
        warn: ignore,
        error: ({ code }: { code?: string }) => seen.errors.push(code),
      },
      transport: {
        serve: (handler) => transport.serve(handler),
        async request(to, request, limits) {
          seen.requests += 1
          await hooks.onRequest(request)
          return transport.request(to, request, limits)
        },
      },
      stateMachine: {
        apply(batches) {
          const words = batches
            .filter((batch) => !isControlBatch(batch))
            .map(({ payload }) => textOf(payload))
          for (const list of [seen.state, seen.given]) list.push(...words)
        },
        leadership: ignore,
        snapshot: () => [Buffer.from(seen.state.join(''))],
        async load(contents) {
          const text = textOf(Buffer.concat(await Array.fromAsync(contents)))
          seen.state = text.split('')
          seen.given.push(`[${text}]`)
        },
      },
      ...shared,
      ...options,
    })
    const close = () => clock.settle(raft.close().then(() => Promise.all([log.close(), snapshots.close()])))
    t.teardown(close)
    const logged = async () =>
      (await log.read(log.startOffset)).flatMap((batch) =>
        isControlBatch(batch) ? [] : textOf(batch.payload),
      )
    return { raft, log, snapshots, seen, hooks, close, logged }
  }

  const nodes = await Promise.all([1, 2, 3].map((id) => open(id)))
  await clock.advance(1_000)
  const leader = nodes.find(({ raft }) => raft.status().role === 'leader')!
  const write = async (word: string, snapshotOn: typeof nodes = []) => {
    await clock.settle(leader.raft.submit(Buffer.from(word)))
    await clock.advance(100)
    for (const { raft } of snapshotOn) await clock.settle(raft.snapshot())
  }
  await write('a')
  if (retainFrom === 'first snapshot') from = leader.raft.status().appliedOffset
  for (const { raft } of nodes) await clock.settle(raft.snapshot())
  for (const word of 'bc') await write(word, nodes)
  await write('d')
  return {
    clock,
    nodes,
    leader,
    others: nodes.filter((node) => node !== leader),
    open,
    write,
    retain: (offset: number) => (from = offset),
  }
}

const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString()
const never = new Promise(() => undefined)

for (const [retainFrom, retained] of [
  ['start', 'abcd'],
  ['first snapshot', 'bcd'],
] as const) {
  t.test(`a joining node stores the log from the ${retainFrom}, and applies only its end`, async (t) => {
    const { clock, open, leader } = await setUp(t, retainFrom)
    const node = await open(4)
    await clock.advance(500)
    t.same(node.seen.given, ['[abc]', 'd'])
    t.equal((await node.logged()).join(''), retained)
    t.equal(node.raft.status().startOffset, leader.raft.status().startOffset)

    t.comment('it serves the next node in the same way')
    await clock.settle(leader.raft.addVoter({ id: 4, directoryId: 'disk-4' }))
    await clock.settle(leader.raft.transferLeadership(4))
    const [skipping, applying] = [await open(5), await open(6, { skipsRetainedLog: false })]
    await clock.advance(500)
    t.same(skipping.seen.given, ['[abc]', 'd'])
    t.same(applying.seen.given, retainFrom === 'start' ? ['a', 'b', 'c', 'd'] : ['[a]', 'b', 'c', 'd'])
  })

  t.test(`it does so after a stop before any of its requests, from the ${retainFrom}`, async (t) => {
    const { clock, open } = await setUp(t, retainFrom)
    for (let stopAt = 1, isDone = false; !isDone; stopAt += 1) {
      const first = await open(3 + stopAt)
      first.hooks.onRequest = () => first.seen.requests >= stopAt && never
      await clock.advance(40)
      await first.close()
      isDone = first.seen.given.includes('d')
      const second = await open(3 + stopAt)
      await clock.advance(200)
      t.same(second.seen.given, ['[abc]', 'd'], `stopped at request ${stopAt}`)
      t.same(first.seen.given, second.seen.given.slice(0, first.seen.given.length))
      t.equal((await second.logged()).join(''), retained)
      await second.close()
    }
  })
}

t.test('a node becomes a voter only when it has the snapshot too', async (t) => {
  const { clock, open, leader, others } = await setUp(t, 'start')
  const node = await open(4)
  node.hooks.onRequest = ({ type }) => type === 'fetch-snapshot' && Promise.reject(new Error('lost'))
  const add = () => clock.settle(leader.raft.addVoter({ id: 4, directoryId: 'disk-4' }, { timeoutMs: 2_000 }))
  await clock.advance(100)
  // Each new leader makes it fetch more of the log.
  for (const [from, to] of [
    [leader, others[0]!],
    [others[0]!, leader],
  ] as const) {
    await clock.settle(from.raft.transferLeadership(to.raft.id))
    await clock.advance(500)
  }
  await t.rejects(add())
  t.same(node.seen.given, [])
  node.hooks.onRequest = () => undefined
  await add()
  t.same(node.seen.given, ['[abc]', 'd'])
})

t.test('a voter that was down skips, and one that was only cut off does not', async (t) => {
  const { clock, open, leader, others, write } = await setUp(t, 'start')
  const [down, cutOff] = others as [typeof leader, typeof leader]
  await down.close()
  for (const word of 'ef') await write(word, [leader])
  await write('g')
  const back = await open(down.raft.id)
  await clock.advance(500)
  t.same(back.seen.given, ['[abc]', 'd', '[abcdef]', 'g'])
  t.equal((await back.logged()).join(''), 'abcdefg')

  cutOff.hooks.onRequest = () => Promise.reject(new Error('lost'))
  for (const word of 'hi') await write(word, [leader])
  cutOff.hooks.onRequest = () => undefined
  await clock.advance(1_000)
  t.equal(cutOff.seen.given.join(''), 'abcdefghi')
})

t.test('a voter that is elected while it skips applies its log', async (t) => {
  const { clock, open, leader, others, write } = await setUp(t, 'start')
  const [first, second] = others as [typeof leader, typeof leader]
  await first.close()
  await write('e', [leader])
  await second.close()
  const back = await open(first.raft.id)
  back.hooks.onRequest = ({ type }) => type === 'fetch-snapshot' && Promise.reject(new Error('lost'))
  await clock.advance(100)
  t.ok(back.raft.status().isSkipping)
  await leader.close()
  await open(second.raft.id, { electionTimeoutMs: 60_000 })
  await clock.advance(2_000)
  t.equal(back.raft.status().role, 'leader')
  t.same(back.seen.given, ['[abc]', 'd', 'e'])
})

for (const damaged of ['log', 'snapshot'] as const)
  t.test(`a leader that cannot read an old ${damaged} hands over, and keeps voting`, async (t) => {
    const { clock, open, leader, others } = await setUp(t, 'first snapshot', { tailCacheBytes: 1 })
    const fail = (code: string) => () =>
      Promise.reject(Object.assign(new Error('a bit is flipped'), { code }))
    if (damaged === 'log') t.capture(leader.log, 'read', fail('LOG_CORRUPT'))
    else t.capture(leader.snapshots, 'read', fail('LOG_SNAPSHOT_CORRUPT'))
    const node = await open(4)
    await clock.advance(1_000)
    t.same(node.seen.given, ['[abc]', 'd'])
    t.same(leader.seen.errors, ['HISTORY_UNREADABLE'])
    t.ok(leader.raft.status().isDamaged)
    const next = others.find(({ raft }) => raft.status().role === 'leader')!
    await others.find((other) => other !== next)!.close()
    t.match(await clock.settle(next.raft.submit(Buffer.from('e'))), { status: 'committed' })
  })

t.test('a leader that cannot read applied log after its snapshot hands over too', async (t) => {
  const { clock, open, leader, others } = await setUp(t, 'start', { tailCacheBytes: 1 })
  const [behind, intact] = others as [typeof leader, typeof leader]
  await behind.close()
  for (const word of 'ef') await clock.settle(leader.raft.submit(Buffer.from(word)))
  t.capture(leader.log, 'read', () =>
    Promise.reject(Object.assign(new Error('a bit is flipped'), { code: 'LOG_CORRUPT' })),
  )
  const back = await open(behind.raft.id)
  await clock.advance(2_000)
  t.same([leader.seen.errors, intact.raft.status().role], [['HISTORY_UNREADABLE'], 'leader'])
  t.same(back.seen.given.slice(-2), ['e', 'f'])
})

t.test(
  'the leadership settles on the only voter that should lead, or else moves ever more rarely',
  async (t) => {
    const { clock, open, nodes } = await setUp(t, 'start')
    for (const node of nodes) await node.close()
    let fit = 0
    const again = await Promise.all([1, 2, 3].map((id) => open(id, { shouldLead: () => id === fit })))
    const status = () => again[0]!.raft.status()
    for (fit = 1; fit <= 3; fit += 1) {
      await clock.advance(3_000)
      t.equal(status().leaderId, fit)
    }
    const { epoch } = status()
    await clock.advance(10_000)
    t.ok(status().epoch - epoch < 25, `${status().epoch - epoch} elections`)
  },
)

for (const isMarked of [true, false])
  t.test(
    `compactThrough ${isMarked ? 'starts the log at a boundary' : 'deletes nothing without a boundary'}`,
    async (t) => {
      let pending: number | undefined
      const boundaries = {
        isBoundary: ({ payload }: { payload: Uint8Array }) => isMarked && textOf(payload) === 'e',
        pending: () => pending,
      }
      const { clock, open, leader, write, retain } = await setUp(t, 'start', { boundaries })
      const offset = (pending = leader.raft.nextOffset)
      await write('e')
      for (const word of 'fgh') await write(word, [leader])
      retain(offset + 1)
      t.equal(await clock.settle(leader.raft.compactThrough(offset)), isMarked ? offset + 1 : undefined)
      const joiner = await open(4, { skipsRetainedLog: false })
      await clock.advance(500)
      t.equal(joiner.seen.given.join(''), isMarked ? '[abcde]fgh' : 'abcdefgh')
      t.equal(leader.snapshots.all[0]!.endOffset > offset, isMarked)
    },
  )
