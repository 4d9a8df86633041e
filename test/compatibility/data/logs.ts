import assert from 'node:assert/strict'
import { globSync } from 'node:fs'
import { join } from 'node:path'
import { createLog, createLogSet, type Log, openLog, openLogSet, openSnapshots } from '@quorate/log'
import { isControlBatch, openRaft, type StateMachine } from '@quorate/raft'
import { memoryQuorum } from '@quorate/raft/testing'
import type { Fixture } from './fixture.ts'

/** Several epochs, a truncated suffix and a vote. */
async function fill(log: Log, name: string) {
  const batch = (index: number, epoch: number) => ({
    baseOffset: index * 2,
    count: 2,
    epoch,
    timestampMs: 1_700_000_000_000 + index,
    attributes: index % 2,
    payload: Buffer.from(`${name} ${index} in epoch ${epoch}`),
  })
  for (let index = 0; index < 9; index++) await log.write({ batches: [batch(index, 1 + (index >> 2))] })
  const hardState = { epoch: 5, vote: { id: 2, directoryId: 'disk-2' }, quorumId: 'quorum', highWatermark: 8 }
  await log.write({ truncateTo: 14, batches: [batch(7, 5)], hardState })
}

async function contentsOf(log: Log) {
  const { startOffset, endOffset, hardState, recovery } = log
  const [epochs, batches] = [[...log.epochs], await log.read(startOffset)]
  await log.write({ batches: [{ ...batches.at(-1)!, baseOffset: endOffset }] })
  assert.equal(log.endOffset, endOffset + 2)
  return { state: recovery.state, startOffset, endOffset, hardState, epochs, batches }
}

export const log: Fixture = {
  async write(path) {
    await createLog({ path })
    await using opened = await openLog({ path })
    await fill(opened, 'single')
  },
  async read(path) {
    await using opened = await openLog({ path })
    return await contentsOf(opened)
  },
}

export const logSet: Fixture = {
  async write(path) {
    await createLogSet({ path })
    await using set = await openLogSet({ path })
    for (const name of ['orders', 'deleted', 'payments']) {
      await set.create(name)
      await using opened = await set.open(name)
      await fill(opened, name)
    }
    await set.delete('deleted')
  },
  async read(path) {
    await using set = await openLogSet({ path })
    const names = await set.names()
    return await Promise.all(names.map(async (name) => [name, await contentsOf(await set.open(name))]))
  },
}

/** A log and a set whose small segments, one from each opening, have been merged. */
export const mergedLogs: Fixture = {
  async write(path) {
    const [single, many] = [join(path, 'log'), join(path, 'set')]
    for (const [fixture, directory] of [
      [log, single],
      [logSet, many],
    ] as const)
      await fixture.write(directory)
    const openings = 30
    for (let opening = 0; opening < openings; opening++) {
      await using alone = await openLog({ path: single, mergeOnOpen: true })
      await using set = await openLogSet({ path: many, mergeOnOpen: true })
      await using member = await set.open(opening % 3 === 0 ? 'orders' : 'payments')
      for (const opened of [alone, member]) {
        const [last] = await opened.read(opened.endOffset - 2)
        const payload = Buffer.from(`opening ${opening}`)
        await opened.write({ batches: [{ ...last!, baseOffset: opened.endOffset, payload }] })
      }
    }
    for (const directory of [single, many])
      assert.ok(globSync('**/*.ldb', { cwd: directory }).length < openings / 2, `${directory} was merged`)
  },
  async read(path) {
    return { log: await log.read(join(path, 'log')), set: await logSet.read(join(path, 'set')) }
  },
}

/** Runs a single voter whose state is the list of its proposals. `snapshot` in `steps` takes a snapshot. */
async function runVoter(path: string, steps: readonly string[]) {
  const state = { fromSnapshot: [] as string[], fromLog: [] as string[] }
  const leading = Promise.withResolvers<void>()
  const stateMachine: StateMachine = {
    apply(batches) {
      for (const batch of batches)
        if (!isControlBatch(batch)) state.fromLog.push(Buffer.from(batch.payload).toString())
    },
    leadership: ({ leaderId }) => leaderId === 1 && leading.resolve(),
    snapshot: () => [Buffer.from(JSON.stringify([...state.fromSnapshot, ...state.fromLog]))],
    async load(contents) {
      const pieces = []
      for await (const piece of contents) pieces.push(Buffer.from(piece))
      state.fromSnapshot = JSON.parse(Buffer.concat(pieces).toString())
    },
  }
  await using log = await openLog({ path: join(path, 'log') })
  await using snapshots = await openSnapshots({ directory: join(path, 'snapshots') })
  const { transport } = memoryQuorum().node(1)
  const identity = { id: 1, directoryId: 'disk-1', clusterId: 'fixture', voters: [1] }
  await using node = openRaft({ ...identity, log, snapshots, transport, stateMachine })
  void node.failed.then(leading.reject)
  await leading.promise
  for (const step of steps) {
    if (step === 'snapshot') await node.snapshot()
    // Concurrent proposals are stored as one bundle.
    else await Promise.all(step.split(' ').map((word) => node.submit(Buffer.from(word))))
  }
  return state
}

export const raft: Fixture = {
  async write(path) {
    await createLog({ path: join(path, 'log') })
    await runVoter(path, ['a', 'b c', 'snapshot', 'd', 'e f g'])
  },
  read: (path) => runVoter(path, ['h']),
}
