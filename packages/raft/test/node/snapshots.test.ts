// Virtual time.
import { openMemoryLog, openMemorySnapshots, createMemorySnapshotDirectory } from '@quorate/log/memory'
import type { MemoryLog } from '@quorate/log/memory'
import { createMemoryStorage } from '@quorate/log/memory'
import t from 'tap'
import { openRaft, type RaftOptions, type StateMachine } from '../../src/index.ts'
import { memoryQuorum } from '../../src/testing/index.ts'
import { type SnapshotInfo, type Snapshots } from '@quorate/base'

/** A state machine that remembers the text of every proposal. */
function texts(): StateMachine & { state: string[]; leads: Promise<void> } {
  const leads = Promise.withResolvers<void>()
  const machine = {
    state: [] as string[],
    leads: leads.promise,
    apply: (batches: Parameters<StateMachine['apply']>[0]) => {
      for (const { attributes, payload } of batches)
        if (attributes === 0) machine.state.push(new TextDecoder().decode(payload))
    },
    leadership: ({ leaderId }: { leaderId: number | undefined }) => leaderId === 1 && leads.resolve(),
    snapshot: () => [Buffer.from(JSON.stringify(machine.state))],
    load: async (contents: AsyncIterable<Uint8Array>) => {
      const pieces: Uint8Array[] = []
      for await (const piece of contents) pieces.push(piece)
      machine.state = JSON.parse(Buffer.concat(pieces).toString()) as string[]
    },
  }
  return machine
}

/** The disk of a node, and a way to run the node on it until it is closed. */
function disk() {
  const storage = createMemoryStorage()
  const directory = createMemorySnapshotDirectory()
  const run = async (
    work: (node: {
      raft: ReturnType<typeof openRaft>
      machine: ReturnType<typeof texts>
      log: MemoryLog
      snapshots: Snapshots
    }) => Promise<void>,
    tuning: Partial<RaftOptions> = {},
  ): Promise<void> => {
    const log = await openMemoryLog({ storage })
    const snapshots = await openMemorySnapshots({ directory })
    const machine = texts()
    try {
      const { node } = memoryQuorum({ voters: [1] })
      const raft = openRaft({ ...node(1), log, snapshots, stateMachine: machine, ...tuning })
      try {
        await work({ raft, machine, log, snapshots })
      } finally {
        await raft.close()
      }
    } finally {
      await log.close()
      await snapshots.close()
    }
  }
  return { run, directory }
}

async function write(raft: ReturnType<typeof openRaft>, ...words: string[]): Promise<void> {
  for (const word of words) await raft.submit(Buffer.from(word))
}

t.test('a restarted node loads its snapshot, and applies only what came after it', async (t) => {
  const { run } = disk()
  await run(async ({ raft, machine, log }) => {
    await machine.leads
    await write(raft, 'a')
    const first = await raft.snapshot()
    t.equal(first?.endOffset, raft.status().appliedOffset)
    await write(raft, 'b')
    const second = await raft.snapshot()
    t.same(second, { ...second, endOffset: (first?.endOffset ?? 0) + 1, epoch: 1 })
    t.same(await raft.snapshot(), second, 'nothing came since')
    await write(raft, 'c')
    t.equal(log.startOffset, first?.endOffset, 'the log is cut where the oldest of two snapshots ends')
    const { startOffset, snapshot } = raft.status()
    t.same(
      { startOffset, snapshot },
      {
        startOffset: first?.endOffset,
        snapshot: { endOffset: second?.endOffset, epoch: 1 },
      },
    )
  })
  await run(async ({ raft, machine }) => {
    await machine.leads
    t.same(machine.state, ['a', 'b', 'c'])
    t.same(raft.status().voters, [{ id: 1, directoryId: 'disk-1' }], 'the snapshot names the voters')
    await write(raft, 'd')
    t.same(machine.state, ['a', 'b', 'c', 'd'])
  })
})

t.test('snapshots are made after so many bytes, and the log never grows beyond some of that', async (t) => {
  const { run } = disk()
  await run(
    async ({ raft, machine, log, snapshots }) => {
      await machine.leads
      for (let index = 0; index < 50; index += 1) await write(raft, `word ${index}`)
      t.ok(log.startOffset > 0, 'unasked')
      await raft.snapshot()
      t.equal(snapshots.all.length, 1)
      t.equal(log.startOffset, log.endOffset)
    },
    { snapshotIntervalBytes: 500, snapshotRetainCount: 1 },
  )
})

t.test('a damaged snapshot is skipped if an older one and the log can replace it', async (t) => {
  const { run, directory } = disk()
  const made: SnapshotInfo[] = []
  await run(async ({ raft, machine }) => {
    await machine.leads
    for (const word of ['a', 'b']) {
      await write(raft, word)
      made.push((await raft.snapshot()) as SnapshotInfo)
    }
  })
  const [older, newer] = made as [SnapshotInfo, SnapshotInfo]
  directory.corrupt(newer, 40)
  await run(async ({ machine, snapshots }) => {
    await machine.leads
    t.same(machine.state, ['a', 'b'])
    t.same(snapshots.all, [older], 'nobody is given the damaged one')
  })
  directory.corrupt(older, 40)
  await run(async ({ raft }) => {
    t.match(await raft.failed, { code: 'LOG_SNAPSHOT_CORRUPT' })
  })
})

t.test('a state machine hears of its snapshots when they are on disk, and of no other', async (t) => {
  const { run } = disk()
  await run(async ({ raft, machine, snapshots }) => {
    await machine.leads
    const told: (number | undefined)[][] = []
    machine.snapshotMade = ({ endOffset }) => told.push([endOffset, snapshots.latest?.endOffset])
    await write(raft, 'a')
    const made = await raft.snapshot()
    await raft.snapshot()
    t.same(told, [[made?.endOffset, made?.endOffset]], 'the second would be the same')
    await write(raft, 'b')
    snapshots.create = () => Promise.reject(new Error('no room'))
    await t.rejects(raft.snapshot(), { message: 'no room' })
    t.equal(told.length, 1)
  })
})

t.test(
  'a state machine that fails to serialize loses the snapshot, and the node keeps running',
  async (t) => {
    const { run } = disk()
    await run(async ({ raft, machine, snapshots }) => {
      await machine.leads
      machine.snapshot = () => {
        throw new Error('out of words')
      }
      await t.rejects(raft.snapshot(), { message: 'out of words' })
      t.equal(snapshots.latest, undefined)
      await write(raft, 'a')
      t.same(machine.state, ['a'])
    })
  },
)

t.test('a state machine whose snapshot is nothing keeps its log, and loses nothing', async (t) => {
  const { run } = disk()
  const errors: object[] = []
  const ignore = () => undefined
  const logger = { debug: ignore, info: ignore, warn: ignore, error: (fields: object) => errors.push(fields) }
  const mistakes = [undefined, null, Promise.resolve([]), 'text', Buffer.from('[]'), ['text']]
  await run(
    async ({ raft, machine, snapshots, log }) => {
      await machine.leads
      await write(raft, 'a')
      for (const mistake of mistakes) {
        machine.snapshot = () => mistake as never
        await t.rejects(raft.snapshot(), { code: 'RAFT_STATE_MACHINE_INVALID' })
      }
      await write(raft, 'b'.repeat(500))
      await write(raft, 'c')
      t.same(snapshots.all, [])
      t.equal(log.startOffset, 0)
      t.match(errors, [{ err: { code: 'RAFT_STATE_MACHINE_INVALID' } }], 'a snapshot that nobody asked for')
    },
    { snapshotIntervalBytes: 500, logger },
  )
  await run(async ({ machine }) => {
    await machine.leads
    t.same(machine.state, ['a', 'b'.repeat(500), 'c'])
  })
})

t.test('a snapshot that comes in one buffer again and again is stored as it came', async (t) => {
  const { run } = disk()
  await run(async ({ raft, machine }) => {
    await machine.leads
    await write(raft, 'a', 'b')
    machine.snapshot = function* () {
      const buffer = Buffer.alloc(1)
      for (const byte of Buffer.from(JSON.stringify(machine.state))) {
        buffer[0] = byte
        yield buffer
      }
    } as never
    await raft.snapshot()
  })
  await run(async ({ machine }) => {
    await machine.leads
    t.same(machine.state, ['a', 'b'])
  })
})

t.test('a closing node abandons the snapshot in progress', async (t) => {
  const { run } = disk()
  await run(async ({ raft, machine, snapshots }) => {
    await machine.leads
    let isAsked = false
    machine.snapshot = async function* () {
      isAsked = true
      for (;;) yield await new Promise((resolve) => setImmediate(resolve, Buffer.alloc(100_000)))
    } as never
    const rejected = t.rejects(raft.snapshot(), { code: 'RAFT_CLOSED' })
    await new Promise((resolve) => setImmediate(resolve))
    t.ok(isAsked)
    await raft.close()
    await rejected
    t.same(snapshots.all, [])
  })
})

t.test('options that contradict each other are refused', async (t) => {
  const snapshots = await openMemorySnapshots()
  const stateMachine = { apply: () => undefined, leadership: () => undefined }
  const options = { ...memoryQuorum().node(1), stateMachine }
  t.throws(() => openRaft({ ...options, snapshots }), { code: 'RAFT_OPTIONS_INVALID' })
  await using raft = openRaft(options)
  await t.rejects(raft.snapshot(), { code: 'RAFT_SNAPSHOTS_DISABLED' })
})

t.test('the interval grows with a large snapshot, so that writing it does not dominate', async (t) => {
  await disk().run(
    async ({ raft, machine, snapshots }) => {
      await machine.leads
      const first = (await raft.snapshot())!
      Object.defineProperty(snapshots, 'latest', { value: { ...first, bytes: 800 * 2 ** 20 } })
      let started = 0
      machine.snapshot = () => (started++, [Buffer.from('[]')])
      await write(raft, 'a'.repeat(4_000), 'b')
      t.equal(started, 0)
      await write(raft, 'c'.repeat(1_000), 'd')
      t.equal(started, 1)
    },
    { snapshotIntervalBytes: 500 },
  )
})

t.test('a snapshot keeps up with a log that grows during each of its writes', async (t) => {
  await disk().run(async ({ raft, machine, snapshots }) => {
    await machine.leads
    machine.snapshot = () => Array.from({ length: 100 }, () => Buffer.alloc(65_536))
    let logBytes = 0
    const create = snapshots.create.bind(snapshots)
    snapshots.create = async (snapshot) => {
      const writer = await create(snapshot)
      const writeBytes = writer.write.bind(writer)
      writer.write = async (bytes) => {
        logBytes += 400_000
        await Promise.all([writeBytes(bytes), write(raft, 'a'.repeat(400_000))])
      }
      return writer
    }
    const { bytes } = (await raft.snapshot())!
    t.ok(
      bytes > 100 * 65_536 && logBytes < 1.2 * bytes,
      `${logBytes} bytes of log for a snapshot of ${bytes}`,
    )
  })
})
