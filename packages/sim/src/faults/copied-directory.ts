import { errorCode, type RaftLog, silentLogger, type Snapshots } from '@quorate/base'
import { openMemorySnapshots } from '@quorate/log/memory'
import { openRaft, type RaftRequest, type RaftResponse } from '@quorate/raft'
import { memoryLog } from '@quorate/raft/testing'
import { check } from '../checks/violation.ts'
import type { SimulatedNode } from '../cluster/node.ts'
import type { SimulatedProcess } from '../cluster/process.ts'
import { NodeClock } from '../machine/node-clock.ts'
import type { FaultContext } from './fault-context.ts'

/** Where a clone listens: no voter looks for a node there. */
const cloneAddress = 900

interface Directory {
  readonly log: RaftLog
  readonly snapshots: Snapshots
}

/**
 * Ends a run on a healthy quorum by copying a follower's directory. The copy either runs beside the original, or replaces it
 * after the original has acknowledged more writes. The leader must refuse it in both cases.
 */
export async function copyDirectory(context: FaultContext): Promise<void> {
  const { cluster, random, electionTimeoutMs } = context
  // Lets snapshots in progress finish.
  await cluster.run(10 * electionTimeoutMs)
  const followers = cluster.voters.filter((node) => node.status?.role === 'follower')
  if (followers.length === 0) return
  const original = random.pick(followers)
  const { raftOptions } = original.process!
  let isCopied = false
  const copying = copyOf(raftOptions).finally(() => (isCopied = true))
  // Handled below, once virtual time has let it settle.
  copying.catch(() => undefined)
  const isDone = await cluster.run(10_000 * electionTimeoutMs, () => isCopied)
  if (!isDone) throw new Error(`the directory of node ${original.id} was not copied in time`)
  const copy = await copying
  const isClone = random.chance(0.5)
  cluster.traceFault(original.id, isClone ? 'a copy of its directory runs too' : 'its directory is restored')
  if (isClone) {
    // The clone acknowledges sooner, so a leader that counted it would commit too early.
    original.speed = { minSyncMs: electionTimeoutMs / 10, maxSyncMs: electionTimeoutMs / 5 }
  } else {
    await acknowledgeWrite(context, original)
    original.kill()
    original.staysDown = true
    // The checks do not see the restored process, which may vote.
    cluster.monitor.endChecks()
  }
  const code = await runCopy(context, { ...raftOptions, ...copy }, isClone ? cloneAddress : original.id)
  const what = (): string =>
    `the copy of node ${original.id} ${code === undefined ? 'keeps running' : `stops with ${code}`}`
  if (isClone) check(code === 'RAFT_DUPLICATE_PROCESS', 'a copy of a running voter is stopped', what)
  else check(code === 'RAFT_VOTER_ROLLED_BACK', 'a restored voter is refused', what)
  cluster.reach[isClone ? 'clonesStopped' : 'rollbacksRefused'] += 1
}

async function acknowledgeWrite(
  { cluster, electionTimeoutMs }: FaultContext,
  node: SimulatedNode,
): Promise<void> {
  const { appliedOffset } = node
  cluster.leader?.write(0)
  await cluster.run(20 * electionTimeoutMs, () => node.appliedOffset > appliedOffset)
  await cluster.run(electionTimeoutMs)
}

/** Runs a node on a copy while clients write. @returns the code that it stops with, if it does */
async function runCopy(
  { cluster, electionTimeoutMs }: FaultContext,
  options: SimulatedProcess['raftOptions'],
  address: number,
): Promise<string | undefined> {
  const clock = new NodeClock(cluster.time, { rate: 1, wallOffsetMs: 0 })
  const transport = cluster.network.channel<RaftRequest, RaftResponse>(address, clock, 'raft')
  const stateMachine = {
    apply: () => undefined,
    leadership: () => undefined,
    snapshot: () => [],
    load: async (contents: AsyncIterable<Uint8Array>) => {
      for await (const _piece of contents);
    },
  }
  let code: string | undefined
  const raft = openRaft({ ...options, clock, transport, stateMachine, logger: silentLogger })
  void raft.failed.then((error) => (code = errorCode(error) ?? error.message))
  for (let step = 0; step < 40; step += 1) {
    cluster.leader?.write(step % 8)
    if (await cluster.run(electionTimeoutMs / 2, () => code !== undefined)) break
  }
  return code
}

type Source = Pick<SimulatedProcess['raftOptions'], 'log' | 'snapshots'>

/** An idle node may still take a snapshot, and trim its log. The copy then begins again. */
export async function copyOf(source: Source): Promise<Directory> {
  const layout = (): string =>
    [source.log.startOffset, ...(source.snapshots?.all ?? []).map(({ endOffset }) => endOffset)].join()
  for (;;) {
    const before = layout()
    try {
      const copy = await copyOnce(source)
      if (layout() === before) return copy
    } catch (error) {
      if (layout() === before) throw error
    }
  }
}

async function copyOnce({ log, snapshots }: Source): Promise<Directory> {
  const copy = { log: memoryLog(), snapshots: await openMemorySnapshots() }
  for (const snapshot of snapshots?.all ?? []) {
    const { endOffset, epoch, timestampMs } = snapshot
    const writer = await copy.snapshots.create({ endOffset, epoch, timestampMs })
    for await (const piece of snapshots!.contents(snapshot)) await writer.write(piece)
    await writer.finish()
  }
  const { startOffset, endOffset, hardState } = log
  await copy.log.reset(startOffset, 0)
  while (copy.log.endOffset < endOffset) await copy.log.write({ batches: await log.read(copy.log.endOffset) })
  await copy.log.write(hardState === undefined ? {} : { hardState })
  return copy
}
