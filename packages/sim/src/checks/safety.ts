import type { Batch, Epoch, Offset } from '@quorate/base'
import type { NodeId, RaftRequest, RaftResponse, RaftStatus, Voter } from '@quorate/raft'
import { type CheckedNode, isSame, type LostDisk, namesOf } from './checked-node.ts'
import { ExpectedLog } from './expected-log.ts'
import { ReplayCheck } from './replay.ts'
import { check } from './violation.ts'
import { areSame, changesBetween, isMember, votersNamedBy } from './voters.ts'
import { VoteCheck } from './votes.ts'

/** What is remembered of a node. The first part outlives its process. */
interface Memory {
  /** Highest epoch that left the node in a message, or that its process was seen in. */
  epochFloor: Epoch
  highWatermark: Offset
}

/** The leader of an epoch: a node, and which of its processes. */
interface Leader {
  readonly leaderId: NodeId
  readonly starts: number
}

/** Commits that leaders of `epoch` were seen to make, up to `endOffset`. */
interface Commit {
  readonly epoch: Epoch
  readonly endOffset: Offset
}

/**
 * The rules of Raft, checked from outside on everything that passes through the ports of every node.
 *
 * Each check costs the size of the change, never the size of a log: logs are compared by chain hash. Every method
 * throws a `Violation` where a rule is broken.
 */
export class SafetyChecker {
  /** Everything committed so far. */
  readonly committed: ExpectedLog
  /** What the state machines are given. */
  readonly replay: ReplayCheck
  readonly #nodes = new Map<NodeId, CheckedNode>()
  readonly #lost: LostDisk[] = []
  readonly #memories = new Map<NodeId, Memory>()
  readonly #leaders = new Map<Epoch, Leader>()
  readonly #votes = new VoteCheck()
  /** Chain hash of the log before and including the batch that ends at an offset in an epoch. */
  readonly #chains = new Map<number, number>()
  /** Offset of the first batch of each epoch, as its leader appended it. */
  readonly #epochStarts = new Map<Epoch, Offset>()
  readonly #commits: Commit[] = []

  /** @param firstVoters - the voters that the quorum begins with */
  constructor(firstVoters: readonly Voter[]) {
    this.committed = new ExpectedLog(firstVoters)
    this.replay = new ReplayCheck(this.committed)
  }

  /** Leaders that were elected so far, one an epoch. */
  get elections(): number {
    return this.#leaders.size
  }

  /** The node that was elected in `epoch`. */
  leaderOf(epoch: Epoch): NodeId | undefined {
    return this.#leaders.get(epoch)?.leaderId
  }

  /** A process starts on `node`'s disk. */
  onStart(node: CheckedNode): void {
    const epochFloor = this.#memories.get(node.id)?.epochFloor ?? 0
    this.#nodes.set(node.id, node)
    // What the disk knows to be committed the node must know from its start on.
    const { highWatermark = 0 } = node.disk.hardState ?? {}
    this.#memories.set(node.id, { epochFloor, highWatermark })
    this.replay.onStart(node)
  }

  /** `node` has an empty disk with a new directory id, and is not bound by the old disk's votes. */
  onReplaced(node: CheckedNode, lost: LostDisk): void {
    this.#lost.push(lost)
    this.#memories.delete(node.id)
  }

  /** `batch` is now the last in the log of `node`, durable or not. */
  onAppended(node: CheckedNode, batch: Batch): void {
    const { appended } = node.disk
    const key = keyOf(appended.endOffset, batch.epoch)
    const chain = this.#chains.get(key)
    if (chain === undefined) {
      this.#chains.set(key, appended.chain)
      this.#onNewVoters(node, batch)
    }
    this.#epochStarts.getOrInsert(batch.epoch, batch.baseOffset)
    check(
      chain === undefined || chain === appended.chain,
      'log matching',
      () => `the log of node ${node.id} diverges before offset ${appended.endOffset} of epoch ${batch.epoch}`,
    )
  }

  /**
   * `node` is about to truncate its log, as the leader of its epoch told it to.
   *
   * That leader has everything committed up to its epoch. It may lack what a later leader has committed since, and so may nodes
   * that have not seen the later epoch.
   */
  onCut(node: CheckedNode, truncateTo: Offset): void {
    const { appended, hardState } = node.disk
    const committedEnd = this.#committedBefore((hardState?.epoch ?? 0) + 1)
    const firstCut = appended.endAfter(truncateTo)
    if (firstCut === undefined || firstCut > committedEnd) return
    // Records that a snapshot on the same disk covers are not lost with the log.
    const snapshotEnd = node.disk.snapshots.latest?.endOffset ?? 0
    const kept = Math.max(truncateTo, Math.min(snapshotEnd, appended.endOffset))
    const firstLost = appended.endAfter(kept)
    check(
      firstLost === undefined ||
        firstLost > committedEnd ||
        appended.chainAt(firstLost) !== this.committed.chainAt(firstLost),
      'committed records are never truncated',
      () => `node ${node.id} truncates to ${truncateTo}, but ${committedEnd} is committed`,
    )
  }

  /** `node` is about to reset its log to a snapshot that ends at `endOffset`. It has no status while it starts. */
  onInstall(node: CheckedNode, endOffset: Offset, status: RaftStatus | undefined): void {
    check(
      endOffset <= this.committed.endOffset,
      'a snapshot is of what is committed',
      () => `node ${node.id} installs up to ${endOffset}, and ${this.committed.endOffset} is committed`,
    )
    // There may also be a newer snapshot, which completed after its transfer was abandoned and is loaded after a crash.
    check(
      endOffset <= (node.disk.snapshots.latest?.endOffset ?? 0),
      'a log begins before the end of a snapshot',
      () => `node ${node.id} empties its log up to ${endOffset} without a snapshot that ends there or later`,
    )
    if (status === undefined) return
    check(
      status.role !== 'leader',
      'a leader never installs a snapshot',
      () => `node ${node.id} leads epoch ${status.epoch}, and installs a snapshot`,
    )
    const { highWatermark } = this.#memory(node)
    check(
      endOffset > highWatermark,
      'a snapshot replaces nothing that is committed',
      () => `node ${node.id} knows of commits up to ${highWatermark}, and installs up to ${endOffset}`,
    )
  }

  /** The log of `node` begins at `startOffset`, durably, and its newest snapshot ends at `snapshotEnd`. */
  onLogStart(node: CheckedNode, startOffset: Offset, snapshotEnd: Offset | undefined): void {
    check(
      startOffset <= (snapshotEnd ?? 0),
      'a log begins before the end of a snapshot',
      () => `the log of node ${node.id} begins at ${startOffset}, its newest snapshot ends at ${snapshotEnd}`,
    )
  }

  /** `request` leaves `node`. */
  onRequest(node: CheckedNode, request: RaftRequest): void {
    // No node adopts an epoch from a read index request: it is answered in that epoch or refused.
    if (request.type !== 'read-index') this.#onEpochSent(node, request.epoch)
    if (request.type === 'vote' && !request.preVote) {
      this.#votes.onVote(node, request.epoch, node.id)
    }
    if (request.type === 'fetch') {
      const { durable } = node.disk
      check(
        request.fetchOffset <= durable.endOffset &&
          request.lastFetchedEpoch === durable.epochBefore(request.fetchOffset),
        'only durable batches are acknowledged',
        () => `node ${node.id} fetches from ${request.fetchOffset}, and is durable to ${durable.endOffset}`,
      )
    }
  }

  /** `response` to `request` leaves `node`. */
  onResponse(node: CheckedNode, request: RaftRequest, response: RaftResponse): void {
    // A stopping process responds with what it knows, and no node relies on that.
    if (response.error !== 'SHUTTING_DOWN') this.#onEpochSent(node, response.epoch)
    check(
      request.type !== 'fetch' || response.error !== undefined || response.epoch === request.epoch,
      'a fetch is served in its own epoch',
      () => `node ${node.id} serves a fetch of epoch ${request.epoch} in epoch ${response.epoch}`,
    )
    if (response.type !== 'vote' || request.type !== 'vote' || !response.granted) return
    this.#votes.onGranted(node, request)
  }

  /** The state machine of `node` is told that its node leads `epoch`. */
  onLeading(node: CheckedNode, epoch: Epoch): void {
    const start = this.#epochStarts.get(epoch)
    const appliedEnd = this.replay.endOffset(node)
    check(
      start !== undefined && appliedEnd >= start,
      'leadership is reported after earlier records are applied',
      () => `node ${node.id} leads from ${start} on, and has applied up to ${appliedEnd}`,
    )
  }

  /** `node` may have changed. */
  onStatus(node: CheckedNode, status: RaftStatus): void {
    const memory = this.#memory(node)
    const { epoch, highWatermark, role } = status
    check(epoch >= memory.epochFloor, 'epochs never decrease', () => {
      return `node ${node.id} is in epoch ${epoch}, after ${memory.epochFloor}`
    })
    check(highWatermark >= memory.highWatermark, 'high watermarks never decrease', () => {
      return `the high watermark of node ${node.id} decreases from ${memory.highWatermark} to ${highWatermark}`
    })
    if (role === 'leader') this.#onLeader(node, status)
    if (highWatermark > memory.highWatermark) {
      memory.highWatermark = highWatermark
      this.#onCommit(node, status)
    }
  }

  /** `node` has performed all its effects, so its decisions are in its log. */
  onSettled(node: CheckedNode, { voters, role, highWatermark }: RaftStatus): void {
    const { appended } = node.disk
    // A node that has not read its log yet knows no voters.
    check(
      voters.length === 0 || areSame(voters, appended.voters),
      'the newest voters in the log are in effect',
      () => `node ${node.id} counts ${namesOf(voters)}, and its log says ${namesOf(appended.voters)}`,
    )
    check(
      role !== 'leader' ||
        isMember(appended.voters, node.id, node.directoryId) ||
        highWatermark < appended.votersEnd,
      'a removed leader resigns',
      () =>
        `node ${node.id} is still the leader after its removal before ${appended.votersEnd} was committed`,
    )
  }

  /** A leader appended `batch`, which may name other voters. */
  #onNewVoters(node: CheckedNode, batch: Batch): void {
    const voters = votersNamedBy(batch)
    if (voters === undefined) return
    const before = node.disk.appended.votersBefore(batch.baseOffset)
    const changes = changesBetween(before.voters, voters)
    check(changes <= 1, 'one voter at a time', () => {
      return `node ${node.id} replaces ${namesOf(before.voters)} by ${namesOf(voters)}`
    })
    const isFounding = before.votersEnd === 0 && changes === 0
    const epochStart = this.#epochStarts.get(batch.epoch) ?? batch.baseOffset
    const { endOffset } = this.committed
    check(
      isFounding || (endOffset >= before.votersEnd && endOffset > epochStart),
      'a set of voters is committed before the next',
      () =>
        `node ${node.id} names voters at ${batch.baseOffset} in an epoch that began at ${epochStart}, after others before ${before.votersEnd}, and ${endOffset} is committed`,
    )
  }

  #onEpochSent(node: CheckedNode, epoch: Epoch): void {
    const memory = this.#memory(node)
    memory.epochFloor = Math.max(memory.epochFloor, epoch)
    const { hardState, durable } = node.disk
    const durableEpoch = Math.max(hardState?.epoch ?? 0, durable.lastEpoch)
    check(
      epoch <= durableEpoch,
      'an epoch is durable before it is sent',
      () => `node ${node.id} sends epoch ${epoch}, but its durable epoch is ${durableEpoch}`,
    )
  }

  #onLeader(node: CheckedNode, { epoch, voters }: RaftStatus): void {
    const leader = this.#leaders.get(epoch)
    if (leader !== undefined) {
      check(
        leader.leaderId === node.id,
        'one leader per epoch',
        () => `nodes ${leader.leaderId} and ${node.id} both lead epoch ${epoch}`,
      )
      check(
        leader.starts === node.starts,
        'an epoch is led by one process',
        () => `node ${node.id} leads epoch ${epoch} again after a restart`,
      )
      return
    }
    this.#leaders.set(epoch, { leaderId: node.id, starts: node.starts })
    this.#votes.onElected(node, epoch, voters)
    const before = this.#committedBefore(epoch)
    check(
      node.disk.appended.chainAt(before) === this.committed.chainAt(before),
      'leader completeness',
      () => `node ${node.id} leads epoch ${epoch} without all that was committed before ${before}`,
    )
  }

  /** `node` considers everything before `highWatermark` committed. */
  #onCommit(node: CheckedNode, status: RaftStatus): void {
    const { highWatermark } = status
    const { appended } = node.disk
    const known = Math.min(highWatermark, this.committed.endOffset)
    check(
      appended.chainAt(known) === this.committed.chainAt(known),
      'state machine safety',
      () => `node ${node.id} commits different records before ${known} than other nodes`,
    )
    if (highWatermark <= this.committed.endOffset) return
    // It is the first to report this commit, so it must be the leader, or have been until now.
    const epoch = appended.lastEpoch
    const leader = this.#leaders.get(epoch)
    check(
      leader?.leaderId === node.id && leader.starts === node.starts,
      'state machine safety',
      () => `node ${node.id} commits up to ${highWatermark}, which no leader has committed`,
    )
    const sets = countingSets(appended, status)
    check(
      sets.some((voters) => this.#isHeldByMajority(voters, appended, highWatermark)),
      'a commit is durable on a majority',
      () => `node ${node.id} commits up to ${highWatermark}, which no majority of voters holds`,
    )
    // Its own disk may be the last to hold its first batch, which stops it from committing that one.
    const ownBatch = appended.endAfter(this.#epochStarts.get(epoch) ?? 0) ?? highWatermark
    check(
      sets.some((voters) => this.#isHeldByMajority(voters, appended, Math.max(ownBatch, highWatermark))),
      'a leader commits its own epoch first',
      () =>
        `node ${node.id} commits up to ${highWatermark}, and no majority holds anything of epoch ${epoch}`,
    )
    this.committed.extendFrom(appended, highWatermark)
    if (this.#commits.at(-1)?.epoch === epoch) this.#commits.pop()
    this.#commits.push({ epoch, endOffset: highWatermark })
  }

  /** End of what leaders of epochs before `epoch` have committed. */
  #committedBefore(epoch: Epoch): Offset {
    return this.#commits.findLast((commit) => commit.epoch < epoch)?.endOffset ?? 0
  }

  /** Whether a majority of `voters` holds `log` before `endOffset`, each on its own disk. */
  #isHeldByMajority(voters: readonly Voter[], log: ExpectedLog, endOffset: Offset): boolean {
    const chain = log.chainAt(endOffset)
    const holders = voters.filter((voter) => {
      const node = this.#nodes.get(voter.id)
      if (node !== undefined && isSame(voter, node) && node.disk.durable.chainAt(endOffset) === chain)
        return true
      return this.#lost.some((lost) => isSame(voter, lost) && lost.durable.chainAt(endOffset) === chain)
    })
    return holders.length * 2 > voters.length
  }

  #memory(node: CheckedNode): Memory {
    const memory = this.#memories.get(node.id)
    if (memory === undefined) throw new Error(`node ${node.id} was never started`)
    return memory
  }
}

/** One number for two; epochs and node ids stay far below 2^20 in a run. */
function keyOf(offset: number, epoch: Epoch): number {
  return offset * 2 ** 20 + epoch
}

/**
 * The voter sets in which a majority may be counted. A voters record is committed by the new set alone. Earlier records may
 * have been committed by the previous set, just before the record was appended.
 */
function countingSets(log: ExpectedLog, { voters, highWatermark }: RaftStatus): (readonly Voter[])[] {
  if (!areSame(voters, log.voters)) return [voters, log.voters]
  if (highWatermark >= log.votersEnd) return [voters]
  return [voters, log.votersBefore(log.votersEnd - 1).voters]
}
