/** The two ends of a snapshot's transfer. Their caller holds the replica's lock for each step. */
import { ShardError, type ShardErrorCode } from '../errors.ts'
import { comparePositions, type Position, sequenceOf, type Term } from '../format/position.ts'
import {
  encodeSnapshot,
  type Piece,
  PieceReader,
  SnapshotDecoder,
  type SnapshotHeader,
} from '../format/snapshot-stream.ts'
import {
  decodeVersion,
  encodeVersion,
  groupsPastFork,
  importedVersion,
  type Version,
} from '../format/version.ts'
import type { StepRequest } from '../protocol/replication-apis.ts'
import type { ShardInstallation } from '../storage.ts'
import type { StoragePorts, StoredReplica } from './stored-replica.ts'
import type { Transfer } from './transfers.ts'

/** An error of a cleanup has been reported, and must not hide the outcome of the transfer. */
const reported = (): undefined => undefined

export async function sendSnapshot(
  replica: StoredReplica,
  { revision: ownRevision, calls }: StoragePorts & { readonly revision: number },
): Promise<Transfer<StepRequest<'take'>, Piece>> {
  const revision = Math.max(ownRevision, replica.head.stateRevision)
  const reader = await replica.call('snapshot', async () => {
    const { version, chunks } = await replica.data.snapshot(revision)
    return new PieceReader(
      encodeSnapshot({ revision, version: version ?? encodeVersion(replica.head).bytes }, chunks),
    ).start()
  })
  return {
    async step({ maxBytes }) {
      const piece = await replica.call('snapshot', () => reader.read(maxBytes))
      if (piece.isLast) calls.succeeded('snapshot', replica.head.key)
      return { response: piece, isLast: piece.isLast }
    },
    end: () => replica.call('return', () => reader.close()).catch(reported),
  }
}

/** Stages a snapshot beside a replica, and commits it with the last piece. */
export class IncomingSnapshot implements Transfer<StepRequest<'put'>, Position> {
  readonly #replica: StoredReplica
  readonly #ports: StoragePorts
  readonly #endOutgoing: () => Promise<void>
  readonly #decoder = new SnapshotDecoder()
  #staged: { readonly version: Version; readonly installation: ShardInstallation } | undefined

  constructor(replica: StoredReplica, ports: StoragePorts, endOutgoing: () => Promise<void>) {
    this.#replica = replica
    this.#ports = ports
    this.#endOutgoing = endOutgoing
  }

  async step(request: StepRequest<'put'>): Promise<{ response: Position; isLast: boolean }> {
    const { importedIn, isLast } = request
    for (const item of this.#decoder.push(request)) {
      if (item instanceof Uint8Array)
        await this.#replica.call('install', () => this.#staged!.installation.write(item))
      else await this.#begin(item, importedIn)
    }
    this.#ports.metrics.add('shard_snapshot_bytes', request.bytes.length)
    if (this.#staged !== undefined) this.#checkNewer(this.#staged.version, importedIn)
    if (isLast) await this.#commit()
    return { response: this.#replica.head.position, isLast }
  }

  async end(): Promise<void> {
    const installation = this.#staged?.installation
    this.#staged = undefined
    if (installation !== undefined)
      await this.#replica.call('abort', () => installation.abort()).catch(reported)
  }

  async #begin({ revision, version: bytes }: SnapshotHeader, importedIn: Term | null): Promise<void> {
    const replica = this.#replica
    const { key } = replica.head
    const version =
      importedIn === null ? decodeVersion(bytes, key) : importedVersion(key, importedIn, revision)
    replica.checkRevision(revision)
    this.#checkNewer(version, importedIn)
    const installation = await replica.call('install', () =>
      replica.data.install(version.bytes.slice(), revision),
    )
    this.#staged = { version, installation }
  }

  /** The replica can take groups between two pieces, as when it leads. */
  #checkNewer(version: Version, importedIn: Term | null): void {
    const { head, isInDoubt } = this.#replica
    if (importedIn !== null && sequenceOf(head.position) > 0)
      throw new ShardError('SHARD_NOT_EMPTY', 'the shard has been written; import into a new one')
    const order = comparePositions(version.position, head.position)
    if (order < 0 || (order === 0 && !isInDoubt))
      throw new ShardError('SHARD_TRANSFER_LOST', `${head.key} has overtaken the snapshot`)
  }

  async #commit(): Promise<void> {
    const { version, installation } = this.#staged!
    const replica = this.#replica
    const { key, position, previous } = replica.head
    const groups = groupsPastFork(position, version)
    // A last group with changes can be the unacknowledged write of a leader that has died. An import is worth a warning even then.
    const unacknowledged = previous === null ? 0 : sequenceOf(position) - sequenceOf(previous)
    if (groups > unacknowledged) {
      const code: ShardErrorCode = 'SHARD_WRITES_OVERWRITTEN'
      const message = `a snapshot overwrites ${previous === null ? 'an import' : `at least ${groups} groups`} of ${key} that the cluster lacks; after an unclean election or a start on an old disk, acknowledged writes may be lost`
      this.#ports.logger.warn({ code, key, groups }, message)
    }
    await this.#endOutgoing()
    await replica.change('commit', version, () => installation.commit())
    this.#staged = undefined
    replica.history.clear()
    this.#ports.metrics.add('shard_snapshots', 1)
  }
}
