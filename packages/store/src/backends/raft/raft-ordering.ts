import { crc32 } from 'node:zlib'
import { type Batch, silentLogger, systemClock } from '@quorate/base'
import { overlapsSnapshots } from '@quorate/base/internal'
import type {
  AttachmentHandler,
  Leadership as RaftLeadership,
  NodeId,
  RaftNode,
  RaftStatus,
} from '@quorate/raft'
import { maxAttachmentBytes, readPreamble } from '@quorate/raft/internal'
import type { Asker } from '../../protocol/asker.ts'
import {
  asksForStore,
  asksForVoters,
  encodeLocated,
  encodeLeader,
  encodeLeaderQuestion,
  type KnownLeader,
  maxVoters,
} from '../../protocol/messages/leader-message.ts'
import { StoreError } from '../../errors.ts'
import { beginsPurge, continuesTransaction } from '../../protocol/batch-codec.ts'
import { purgeLog } from '../purge-log.ts'
import { autoJoin } from '../members/auto-join.ts'
import { checkPeers, watchPeers } from '../members/check-peers.ts'
import { answerOnLeader } from '../members/leader-members.ts'
import type { Members } from '../../protocol/members.ts'
import { QuorumMembers } from '../members/quorum-members.ts'
import { viewOf, votes } from '../../protocol/quorum-view.ts'
import { decodeMembersRequest, encodeMembersReply } from '../../protocol/messages/members-message.ts'
import { type Address, TransportError } from '@quorate/transport'
import type {
  EarlierSnapshot,
  Follower,
  Leadership,
  OrderedBatch,
  Ordering,
  Position,
} from '../../protocol/ordering.ts'
import { decodeReadiness, encodeOriginQuestion } from '../../protocol/messages/status-message.ts'
import { answerClient, type LeaderAccess } from './client-requests.ts'
import type { CommandLink, RaftOrderingOptions, StoreStateMachine } from './raft-options.ts'
import { orderedIn, readRaftLog } from './read-raft-log.ts'
import { replay } from './replay.ts'
import { isCommittedLost, resetAdvice, withResetAdvice } from './restore-watch.ts'
import { mayHaveMajority, mayRun } from './running-voters.ts'
import { hasNumbers } from '../../protocol/messages/command-messages.ts'
import { isBundle, messageType } from '../../protocol/messages/message-type.ts'
import type { Trouble } from '../../problems/problem.ts'
import { reportHealth } from '../../problems/backend-health.ts'
import { type QuorumFacts, quorumTroubles, whyNoLeader } from './quorum-health.ts'
import { afterExecution, nodeNotReady } from '../../protocol/not-executed.ts'
import type { MessageHandler } from '../../protocol/return-path.ts'
import { isOlderRelease } from '../../protocol/older-release.ts'
import { LeaderRelease } from './leader-release.ts'

/** The log backend on a Raft quorum. Raft's leader executes the commands. */
export class RaftOrdering implements Ordering {
  readonly nodeId: NodeId
  readonly retainsHistory = true
  readonly maxFrameBytes: number | undefined
  readonly failed: Promise<Error>
  readonly #options: RaftOrderingOptions
  readonly #fail: (error: Error) => void
  readonly #closing = new AbortController()
  readonly #leaderRelease: LeaderRelease | undefined
  #raft: RaftNode | undefined
  #follower: Follower | undefined
  /** A purge overrides the option `keepHistoryBytes`. */
  #isPurging = false
  #loading: Promise<void> | undefined
  #hasStopped = false
  #loadedPieces = 0
  #loadedEnd = 0
  /** Below this offset of Raft, the node has only a part of the store. See `FirstLoad`. */
  #caughtUpAt: Position
  /** Whether the follower was last told that it leads. */
  #isTold = false
  /** Whether the node has applied the log that it started with, as far as it can without other nodes. */
  #hasReplayed = false
  /** Resolves when it is next told of a leader, or at the close. */
  #nextLeadership = Promise.withResolvers<void>()
  readonly #splits = new Map<NodeId, string>()
  #answer: Parameters<CommandLink['serve']>[0] | undefined

  constructor(options: RaftOrderingOptions) {
    this.#options = options
    this.nodeId = options.raft.id
    this.#leaderRelease =
      options.releases &&
      new LeaderRelease({
        nodeId: this.nodeId,
        link: options.releases,
        voters: () => this.raft.status().voters.map(({ id }) => id),
        clock: options.raft.clock ?? systemClock,
      })
    this.maxFrameBytes = options.link?.maxFrameBytes
    this.#caughtUpAt = options.firstLoad?.offset ?? 0
    const failed = Promise.withResolvers<Error>()
    this.failed = failed.promise
    reportHealth(this, {
      troubles: () => this.#troubles(),
      isReady: () => this.#isReady,
      isEmpty: () => this.raft.status().appliedOffset < Math.max(1, this.#caughtUpAt),
      whyNoLeader: () => this.#whyNoLeader,
      pendingWrite: () => this.#raft?.status().pendingWrite,
    })
    this.#fail = failed.resolve
    void options.lost?.then(this.#fail)
  }

  get members(): Members {
    const { timeoutMs, peers = {}, raft: options } = this.#options
    return new QuorumMembers({
      raft: this.raft,
      directoryId: options.directoryId,
      peers,
      clock: options.clock ?? systemClock,
      timeoutMs,
      signal: this.#closing.signal,
      ask: (to, request) => this.ask(to, request),
      whyNoLeader: () => this.#whyNoLeader,
      isExempt: this.#options.isExempt,
    })
  }

  /** The running Raft node. @throws NODE_NOT_READY before `follow` */
  get raft(): RaftNode {
    if (this.#raft === undefined) throw nodeNotReady('the node is starting')
    return this.#raft
  }

  async follow(follower: Follower): Promise<void> {
    const { promise: leads, resolve } = Promise.withResolvers<void>()
    const stateMachine: StoreStateMachine = {
      ...(follower.resume && { resume: follower.resume.bind(follower) }),
      ...(follower.ready && { ready: follower.ready.bind(follower) }),
      ...(follower.canSnapshot && { canSnapshot: follower.canSnapshot.bind(follower) }),
      apply: (batches) => apply(follower, batches),
      leadership: (leadership) => {
        const told = this.#told(leadership)
        if (told.isOwn) this.#caughtUp(this.raft.status().appliedOffset)
        if (!this.#closing.signal.aborted) this.#leaderRelease?.check(told.isOwn ? undefined : told.leaderId)
        follower.leadership(told)
        if (told.isOwn) resolve()
        this.#isTold = told.isOwn
        this.#nextLeadership.resolve()
        this.#nextLeadership = Promise.withResolvers()
      },
      snapshot: () => follower.snapshot(),
      snapshotMade: () => follower.snapshotMade(),
      load: (contents, { endOffset }) =>
        (this.#loading = follower
          .load(this.#counted(contents))
          .then(() => void (this.#loadedEnd = endOffset))
          .finally(() => (this.#loading = undefined))),
    }
    const { open, scrubber } = this.#options
    const retainFrom = (): Position | undefined => {
      const required = follower.retainFrom?.()
      const configured = this.#options.raft.retainFrom?.()
      if (this.#isPurging) return required
      return required === undefined ? configured : Math.min(required, configured ?? required)
    }
    const shouldLead = (): boolean => scrubber?.isDamaged !== true && follower.shouldLead?.() !== false
    const boundaries = {
      isBoundary: ({ payload }: Batch): boolean => beginsPurge(payload),
      pending: (): Position | undefined => follower.pendingPurge?.(),
      [overlapsSnapshots]: true,
    }
    const raft = open(stateMachine, retainFrom, shouldLead, boundaries)
    this.#raft = raft
    this.#follower = follower
    // A start that resumes a checkpoint reads neither the snapshot nor the log after it.
    scrubber?.start(() => retainFrom() !== undefined || follower.resume !== undefined)
    // A principal that may fetch may read everything. Each command is authorized separately, and membership requests do not use
    // this path.
    if (this.#answer !== undefined) raft.attachments.serve(inAttachments(this.#answer))
    void raft.failed.then((error) => {
      this.#hasStopped = true
      if (this.#options.restoreWatch === undefined || !isCommittedLost(error))
        this.#fail(withResetAdvice(error, raft))
    })
    const {
      restoreWatch,
      onVoting,
      peerCheckIntervalMs: intervalMs,
      peers = {},
      link,
      timeoutMs,
    } = this.#options
    const { clock = systemClock, logger = silentLogger } = this.#options.raft
    const background = { clock, logger, signal: this.#closing.signal }
    if (onVoting !== undefined) void autoJoin(this.members, { ...background, onVoting })
    if (intervalMs !== undefined) {
      const ask = this.ask.bind(this)
      const joinsAutomatically = onVoting !== undefined
      const check = this.#options.isUnlisted === true ? watchPeers : checkPeers
      const advice = () => (check === watchPeers && isObserver(raft) ? resetAdvice : undefined)
      void check({
        ...background,
        raft,
        peers,
        ask,
        joinsAutomatically,
        intervalMs,
        advice,
        splits: this.#splits,
      })
    }
    const knowsOthers = Object.keys(peers).some((id) => Number(id) !== this.nodeId)
    await replay(raft, { leads, hasPeers: link !== undefined, knowsOthers, clock, timeoutMs })
      .then(() => this.#options.checkVoters?.(raft.status().voters))
      .catch((error: unknown) => Promise.reject(withResetAdvice(error as Error, raft)))
      .finally(() =>
        restoreWatch?.start({
          ...background,
          raft,
          peerIds: Object.keys(peers).map(Number),
          ask: (to, request) => (to === raft.id ? this.#answer!(request) : this.ask(to, request)),
          onEnd: this.#fail,
        }),
      )
    // `replay` waits only `timeoutMs` for the batches after a sole voter's stored high watermark.
    if (raft.status().voters.length === 1 && !isObserver(raft))
      void leads.then(() => (this.#hasReplayed = true))
    else this.#hasReplayed = true
  }

  append(bytes: Uint8Array): boolean {
    try {
      this.raft.propose(bytes, { continues: continuesTransaction(bytes) })
      return true
    } catch {
      return false
    }
  }

  async confirm(options?: { readonly signal?: AbortSignal }): Promise<void> {
    this.#caughtUp(await this.raft.read(options))
  }

  async hasQuorum(): Promise<boolean> {
    const { link, raft } = this.#options
    if (link === undefined) return true
    const { voters } = this.raft.status()
    const ask = (id: NodeId) => (): Promise<unknown> => link.ask(id, encodeLeaderQuestion())
    return mayHaveMajority(voters.map(async ({ id }) => id === raft.id || mayRun(ask(id))))
  }

  async ask(
    leaderId: NodeId,
    request: Uint8Array,
    options?: { readonly timeoutMs: number },
  ): Promise<Uint8Array> {
    const { link } = this.#options
    if (link === undefined) throw new Error('a single node has no peers')
    try {
      return await link.ask(leaderId, request, options)
    } catch (cause) {
      const isOfLeader = isOlderRelease(cause) && leaderId === this.raft.leadership.leaderId
      if (isOfLeader && (await this.#leaderRelease?.replacesOlderLeader()))
        throw new TransportError('TRANSPORT_UNREACHABLE', cause.message, { cause })
      throw cause
    }
  }

  async askWithFetch(leaderId: NodeId, request: Uint8Array): Promise<Uint8Array> {
    // The leader uses no numbers in an attachment.
    if (!isObserver(this.raft) || request.length > maxAttachmentBytes || hasNumbers(request))
      return this.ask(leaderId, request)
    const answer = await this.raft.attachments.send(leaderId, request)
    return answer.length > 0 ? answer : this.ask(leaderId, request).catch(afterExecution)
  }

  serve(answer: MessageHandler): void {
    this.#answer = answer
    this.#raft?.attachments.serve(inAttachments(answer))
    const { link, peers = {} } = this.#options
    const respond: MessageHandler = async (request, asker, path, takesNumbers) => {
      // Other nodes already name this one. If it refused commands now, later ones would overtake their retries.
      if (isBundle(request) && this.#isAboutToLead) await this.#nextLeadership.promise
      const answered = asker && answerClient(request, asker, this.#leader)
      if (answered !== undefined) return answered
      switch (request[0]) {
        case messageType.leader:
          // A client would fail its commands at an older leader.
          if (this.#leaderRelease?.trouble && (await this.#leaderRelease.replacesOlderLeader()))
            return encodeLeader(undefined)
          return encodeLeader(leaderOf(this.raft, peers, asksForVoters(request)))
        case messageType.members:
          return encodeMembersReply(
            await answerOnLeader(this.raft, peers, decodeMembersRequest(request), this.#options.isExempt),
          )
        default:
          return answer(request, asker, path, takesNumbers)
      }
    }
    const locate = async (request: Uint8Array, asker?: Asker): Promise<Uint8Array> => {
      const {
        quorumId: storeId,
        restoredAt = 0,
        ready,
        offset,
      } = decodeReadiness(await answer(encodeOriginQuestion()))
      return encodeLocated(request, await respond(request, asker), {
        storeId,
        directoryId: this.#options.raft.directoryId,
        restoredAt,
        ready,
        isObserver: isObserver(this.raft),
        hasMoved: this.#follower?.hasMoved?.() || undefined,
        formerIds: this.#follower?.formerIds?.(),
        offset,
      })
    }
    link?.serve(
      (request, asker, path, takesNumbers) =>
        (asksForStore(request) ? locate : respond)(request, asker, path, takesNumbers),
      {
        id: () => this.#raft?.status().quorumId,
        votersTag: () => (this.#raft === undefined ? 0 : tagOf(this.#raft.status().voters)),
      },
    )
  }

  /** @param end - the end of the log at the time of the call */
  read(position: Position, end?: Position): AsyncGenerator<readonly OrderedBatch[], void, undefined> {
    if (end === undefined && this.#loading !== undefined) return this.#readAfterLoad(position)
    end ??= Math.max(this.raft.status().appliedOffset, this.#loadedEnd)
    return readRaftLog(this.#options.raft.log, position, end)
  }

  /** The follower learns of a snapshot before Raft moves its applied offset there. */
  async *#readAfterLoad(position: Position): AsyncGenerator<readonly OrderedBatch[], void, undefined> {
    // Raft reports a failed load.
    await this.#loading?.catch(() => undefined)
    yield* this.read(position)
  }

  async *readSnapshots(): AsyncGenerator<EarlierSnapshot, void, undefined> {
    const { snapshots } = this.#options.raft
    for (const snapshot of snapshots?.all.toReversed() ?? []) {
      async function* contents(): AsyncGenerator<Uint8Array, void, undefined> {
        yield* (await readPreamble(snapshots!.contents(snapshot))).body
      }
      yield { next: snapshot.endOffset, contents: contents() }
    }
  }

  resumePoint(): string | undefined {
    return this.#raft?.resumePoint()
  }

  async snapshot(): Promise<void> {
    await this.raft.snapshot()
  }

  async purge(position: Position): Promise<boolean> {
    const { log, snapshots } = this.#options.raft
    this.#isPurging = true
    const start = await this.raft.compactThrough(position).finally(() => (this.#isPurging = false))
    if (start === undefined) return false
    await purgeLog(log, start, snapshots)
    return true
  }

  async close(): Promise<void> {
    this.#closing.abort(new StoreError('STORE_CLOSED', 'the store was closed'))
    this.#leaderRelease?.check(undefined)
    this.#nextLeadership.resolve()
    await this.#raft?.close()
    await this.#options.release?.()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  #caughtUp(offset: Position): void {
    if (offset >= this.#caughtUpAt) return
    this.#caughtUpAt = offset
    this.#options.firstLoad?.record?.(offset)
  }

  get #whyNoLeader(): string | undefined {
    return (
      this.#leaderRelease?.trouble?.message ??
      (this.#raft && whyNoLeader(this.#raft.status(), this.#options.refusal?.()))
    )
  }

  get #facts(): QuorumFacts {
    const { peerCheckIntervalMs, isUnlisted, onVoting } = this.#options
    return {
      isListed: peerCheckIntervalMs !== undefined && isUnlisted !== true,
      joinsAutomatically: onVoting !== undefined,
      refusal: this.#options.refusal?.(),
      loadedPieces: this.#loading && this.#loadedPieces,
    }
  }

  /**
   * Whether it is elected, and has yet to apply the last batches before its term. A sole voter is elected before its replay, which
   * may take any time: a command that waited for that would run after its caller has given up.
   */
  get #isAboutToLead(): boolean {
    if (!this.#hasReplayed || this.#isTold) return false
    return !this.#closing.signal.aborted && this.raft.status().role === 'leader'
  }

  get #isReady(): boolean {
    const status = this.#hasStopped ? undefined : this.#raft?.status()
    if (status?.leaderId === undefined || status.isSkipping === true || this.#loading !== undefined)
      return false
    return this.#leaderRelease?.trouble === undefined && (!this.#facts.isListed || votes(status))
  }

  *#troubles(): Generator<Trouble | undefined, void, undefined> {
    const status = this.#raft?.status()
    yield this.#leaderRelease?.trouble
    if (status !== undefined) yield* quorumTroubles(status, this.#facts)
    if (status?.isDamaged === true) this.#options.scrubber?.unreadable?.()
    for (const [nodeId, message] of this.#splits)
      yield { code: 'STORE_CLUSTER_SPLIT', message, details: { nodeId }, isLogged: true }
    yield this.#options.scrubber?.trouble
  }

  async *#counted(contents: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void, undefined> {
    for await (const piece of contents) {
      this.#loadedPieces += 1
      yield piece
    }
  }

  get #leader(): LeaderAccess {
    const { term, leaderId, isOwn } = this.#told(this.raft.leadership)
    return {
      term,
      leaderId,
      isOwn,
      maxFrameBytes: this.maxFrameBytes,
      ask: (to, message) => this.ask(to, message),
    }
  }

  #told({ epoch, leaderId }: RaftLeadership): Leadership {
    return { term: epoch, leaderId, isOwn: leaderId === this.nodeId }
  }
}

/** Whether no commit waits for a node. */
export function isObserver(raft: RaftNode): boolean {
  return raft.status().voters.every(({ id }) => id !== raft.id)
}

/** Also undefined if its address is unknown. */
function leaderOf(
  raft: RaftNode,
  peers: Readonly<Record<NodeId, Address>>,
  withVoters: boolean,
): KnownLeader | undefined {
  const { term, members } = viewOf(raft, peers)
  const { id: leaderId, address } = members.find(({ isLeader }) => isLeader) ?? {}
  if (leaderId === undefined || address === undefined) return undefined
  if (!withVoters) return { term, leaderId, address }
  const voters = members.flatMap((member) => (member.isVoter ? (member.address ?? []) : []))
  return { term, leaderId, address, voters: voters.slice(0, maxVoters) }
}

const tags = new WeakMap<object, number>()

/** Raft replaces its list of voters and never changes it, so each list is hashed once. */
function tagOf(voters: RaftStatus['voters']): number {
  return tags.getOrInsertComputed(voters, () =>
    crc32(JSON.stringify(voters.map(({ id, endpoints }) => [id, endpoints]))),
  )
}

function apply(follower: Follower, batches: readonly Batch[]): void {
  const ordered = orderedIn(batches)
  if (ordered.length > 0) follower.apply(ordered)
}

/**
 * A result that does not fit is sent empty, and requested again in an ordinary request. The caller's session prevents a second
 * execution.
 */
function inAttachments(answer: AttachmentHandler): AttachmentHandler {
  return async (request, sender) => {
    const bytes = await answer(request, sender)
    return bytes.length > maxAttachmentBytes ? new Uint8Array() : bytes
  }
}
