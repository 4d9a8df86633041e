import { type RaftLog } from '@quorate/base'
import t, { type Test } from 'tap'
import {
  isControlBatch,
  openRaft,
  type RaftNode,
  type RaftOptions,
  recoverAsSingleVoter,
} from '../../src/index.ts'
import { manualClock, memoryLog, memoryQuorum, seededRandom } from '../../src/testing/index.ts'

interface Node {
  readonly raft: RaftNode
  readonly log: RaftLog
  /** What was applied. */
  readonly words: readonly string[]
  /** Codes of what it warned of. */
  readonly warnings: ReadonlySet<string>
}

/** Three voters that committed three words, and are closed then. `copies` are the logs of two of them after the first word. */
async function committedWords(t: Test) {
  const clock = manualClock()
  const quorum = memoryQuorum({ clock, random: seededRandom(1) })
  const open = (id: number, options: Partial<RaftOptions> = {}): Node => {
    const words: string[] = []
    const warnings = new Set<string>()
    const warn = (fields: { readonly code?: string }) => void (fields.code && warnings.add(fields.code))
    const whole: RaftOptions = {
      ...quorum.node(id),
      logger: { debug: () => undefined, info: () => undefined, error: () => undefined, warn },
      stateMachine: {
        apply: (batches) => {
          for (const batch of batches)
            if (!isControlBatch(batch)) words.push(Buffer.from(batch.payload).toString())
        },
        leadership: () => undefined,
      },
      ...options,
    }
    const raft = openRaft(whole)
    t.teardown(() => raft.close())
    return { raft, log: whole.log, words, warnings }
  }
  const nodes = [1, 2, 3].map((id) => open(id))
  await clock.advance(1_000)
  const leader = nodes.find(({ raft }) => raft.status().role === 'leader')
  const copies: RaftLog[] = []
  for (const word of ['one', 'two', 'three']) {
    const proposal = leader?.raft.submit(Buffer.from(word))
    await clock.advance(100)
    t.equal((await proposal)?.status, 'committed')
    if (word === 'one') for (const { log } of nodes.slice(1)) copies.push(await copyOf(log))
  }
  await Promise.all([...nodes.map(({ raft }) => raft.close()), clock.advance(1_000)])
  /** `id` as it is set up in the beginning, on another disk. */
  const openEmpty = (id: number) => open(id, { directoryId: `disk-${id}-new`, log: memoryLog() })
  return { clock, open, openEmpty, copies }
}

async function copyOf(log: RaftLog): Promise<RaftLog> {
  const copy = memoryLog()
  const { hardState } = log
  await copy.write({ batches: await log.read(0), ...(hardState && { hardState }) })
  return copy
}

function leaderOf(nodes: readonly Node[]): number | undefined {
  return nodes.find(({ raft }) => raft.status().role === 'leader')?.raft.id
}

/** As docs/embedding-raft.md has it: node 1 becomes the only voter, and the others are added. */
async function recover(
  t: Test,
  { clock, open }: Pick<Awaited<ReturnType<typeof committedWords>>, 'clock' | 'open'>,
  first: Node,
  empty: readonly Node[],
) {
  await first.raft.close()
  const voter = { id: 1, directoryId: 'disk-1' }
  await recoverAsSingleVoter({ log: first.log, voter, reason: 'two disks are lost', acceptDataLoss: true })
  const survivor = open(1)
  await clock.advance(1_000)
  for (const id of [2, 3]) {
    const added = survivor.raft.addVoter({ id, directoryId: `disk-${id}-new` })
    await clock.advance(5_000)
    await added
  }
  await survivor.raft.close()
  await clock.advance(2_000)
  t.ok(leaderOf(empty))
  for (const { words } of empty) t.same(words, ['one', 'two', 'three'])
}

t.test(
  'two of three disks are lost while a complete node runs: no leader is elected without it',
  async (t) => {
    const { clock, open, openEmpty } = await committedWords(t)
    const empty = [openEmpty(2), openEmpty(3)]
    await clock.advance(300)
    const first = open(1)

    await clock.advance(60_000)

    t.equal(leaderOf([first, ...empty]), undefined)
    t.ok(first.words.length >= 2, 'it shows what it knew to be committed')
    t.ok(first.warnings.has('INVALID_VOTER_KEY'))
    for (const node of empty) t.ok(node.warnings.has('QUORUM_EXISTS'))
    await recover(t, { clock, open }, first, empty)
  },
)

t.test(
  'they are lost while it is down: the empty voters wait for it, and a recovery keeps its data',
  async (t) => {
    const { clock, open, openEmpty } = await committedWords(t)
    const empty = [openEmpty(2), openEmpty(3)]
    await clock.advance(120_000)
    t.equal(leaderOf(empty), undefined)
    for (const { raft } of empty) {
      t.same(raft.status().awaitedVoters, [1])
      await t.rejects(raft.read(), {
        code: 'RAFT_NOT_LEADER',
        message: /waits for voter 1; start every listed/,
      })
    }

    const first = open(1)
    await clock.advance(5_000)

    for (const { raft, warnings } of empty) {
      t.equal(raft.status().awaitedVoters, undefined)
      t.ok(warnings.has('QUORUM_EXISTS'))
    }
    await recover(t, { clock, open }, first, empty)
  },
)

t.test('a voter of another quorum follows no leader, and keeps its data', async (t) => {
  const { clock, open, openEmpty } = await committedWords(t)
  const [third, ...others] = [openEmpty(1), openEmpty(2), openEmpty(3)] as const
  await clock.advance(5_000)
  await clock.settle(third.raft.close())
  const first = open(1)
  const { endOffset } = first.log

  await clock.advance(60_000)

  const { quorumId } = first.raft.status()
  t.match(first.raft.status(), { endOffset, leaderId: undefined })
  for (const { raft, warnings } of [first, ...others]) {
    t.equal(raft.status().quorumId === quorumId, raft.id === 1)
    t.ok(warnings.has('INCONSISTENT_QUORUM_ID') || raft.status().role === 'follower')
  }
})

t.test('two disks are put back to an older copy: the node that has more stops, and keeps it', async (t) => {
  const { clock, open, copies } = await committedWords(t)
  const older = [open(2, { log: copies[0]! }), open(3, { log: copies[1]! })]
  await clock.advance(5_000)
  t.ok(leaderOf(older))
  const first = open(1)
  const { endOffset } = first.log

  await clock.advance(5_000)

  t.match(await first.raft.failed, { code: 'RAFT_COMMITTED_LOST', message: /node \d leads without records/ })
  t.equal(first.log.endOffset, endOffset)
})
