import { type Logger, nextOffset, type Offset } from '@quorate/base'
import { isDamage } from '../../errors.ts'
import { decodeCheckpoint } from '../partition/checkpoint.ts'
import { epochEnding, followsUncleanElection } from '../partition/divergence.ts'
import type { Replica } from '../replicas/replica.ts'
import type { PartitionLog, PartitionStorage } from '../storage/partition-log.ts'
import { hasOtherCopy, nextStep, type Repair } from '../partition/repair-plan.ts'
import type { SetAsideLogs } from './set-aside-logs.ts'

/** What the repairs of one broker work with. */
export interface RepairsOptions {
  readonly brokerId: number
  readonly isRegistered: (brokerId: number) => boolean
  readonly storage: PartitionStorage
  readonly aside: SetAsideLogs
  readonly logger: Logger
  /** A replica's directory in the metadata may have to change. */
  readonly onChange: () => void
  readonly onFailure: (log: string, error: unknown) => void
}

/** A disk that damages every new copy would otherwise fill up with them. */
const maxDamagedCopies = 3
const verifyBytes = 1024 * 1024

/** Replaces damaged replicas with new copies from their leaders. */
export class Repairs {
  readonly #options: RepairsOptions
  readonly #replicas = new Set<Replica>()
  /** The step that each replica is taking. */
  readonly #steps = new Map<Replica, Promise<void>>()

  constructor(options: RepairsOptions) {
    this.#options = options
  }

  /** The replicas that are damaged, or not yet back in the ISR. */
  get replicas(): ReadonlySet<Replica> {
    return this.#replicas
  }

  /** The log of a replica has turned out to be damaged. */
  begin(replica: Replica, err: unknown): void {
    const { logger, onChange } = this.#options
    const { key, name, partition, hasServed } = replica
    logger.error(
      { err, partition: name, log: key },
      this.#canSetAside(replica)
        ? 'a replica is damaged; it leaves the ISR and is copied again if another replica can lead'
        : 'a replica is damaged and cannot be set aside; it stays offline until the partition is reassigned',
    )
    this.#start(replica, { suspectEpoch: hasServed ? partition.leaderEpoch : -1 })
    if (replica.isAssigned) replica.assign(partition)
    onChange()
  }

  /** Copies an intact replica again, because a salvaged log has been elected. Its own is kept, since it may fill the gaps. */
  replace(replica: Replica): void {
    this.#options.logger.warn(
      { partition: replica.name },
      'a salvaged log leads, so this replica is copied again',
    )
    this.#start(replica, { wasLastCopy: true })
    replica.assign(replica.partition)
  }

  /** Continues a repair that an earlier process began. Call it before the log is loaded. */
  resume(replica: Replica): void {
    const isSetAside = this.#options.aside.of(replica.key, 'damaged').length > 0
    this.#start(replica, { isSetAside, mayBeSalvaged: true })
  }

  /** Takes the next step of a replica's repair, if its metadata allows one. */
  advance(replica: Replica): void {
    const { brokerId, isRegistered, onChange, onFailure } = this.#options
    const { key, repair, partition } = replica
    if (repair === undefined || !replica.isAssigned) return
    if (repair.isCandidate && partition.leader >= 0 && partition.leader !== brokerId) {
      Object.assign(repair, { isCandidate: false, mayBeSalvaged: true })
      onChange()
    }
    const isUncertain =
      partition.leader < 0
        ? !hasOtherCopy(partition, brokerId, isRegistered)
        : partition.leaderRecoveryState !== 0
    if (isUncertain && !repair.wasLastCopy) this.#reportLastCopy(replica, repair)
    const step = this.#steps.has(replica) ? undefined : nextStep(repair, partition, brokerId, isRegistered)
    if (step === undefined || (step === 'copy' && !repair.isSetAside && !this.#canSetAside(replica))) return
    const taken = this.#take(step, replica, repair).then(
      () => {
        this.#steps.delete(replica)
        if (replica.repair === undefined) this.#replicas.delete(replica)
        if (!replica.isAssigned) return
        if (replica.following === undefined) replica.assign(replica.partition)
        onChange()
      },
      (error: unknown) => onFailure(key, error),
    )
    this.#steps.set(replica, taken)
  }

  /** Ends the repair of a replica that has retired, and closes its log. */
  async close(replica: Replica): Promise<void> {
    await this.#steps.get(replica)
    await replica.log.close()
    this.#replicas.delete(replica)
  }

  #start(replica: Replica, state: Partial<Repair>): void {
    const { wasLastCopy = false } = replica.repair ?? {}
    const flags = { isSetAside: false, isCopying: false, mayBeSalvaged: false, wasLastCopy }
    replica.repair = { suspectEpoch: -1, reportedEpoch: -1, ...flags, ...state }
    this.#replicas.add(replica)
  }

  #canSetAside({ key }: Replica): boolean {
    const { aside } = this.#options
    return aside.canRename && aside.of(key, 'damaged').length < maxDamagedCopies
  }

  #reportLastCopy({ key, name }: Replica, repair: Repair): void {
    repair.wasLastCopy = true
    const logs = [key, ...this.#options.aside.of(key, 'damaged').map((copy) => copy.name)]
    this.#options.logger.error(
      { partition: name, logs },
      'no replica is known to have all records of a damaged partition, so this copy is kept; to recover what is readable, stop the broker and run quorate salvage',
    )
  }

  async #take(
    step: NonNullable<ReturnType<typeof nextStep>>,
    replica: Replica,
    repair: Repair,
  ): Promise<void> {
    const { aside } = this.#options
    if (step === 'verify') return this.#verify(replica, repair)
    // The replica leads, or the metadata has the damage.
    for (const { name } of aside.of(replica.key, 'salvaged')) await aside.delete(name)
    if (step === 'copy') return this.#copy(replica, repair)
    return step === 'finish' ? this.#finish(replica, repair) : this.#accept(replica, repair)
  }

  async #copy(replica: Replica, repair: Repair): Promise<void> {
    const { aside, logger } = this.#options
    if (!repair.isSetAside) {
      await replica.log.close()
      if (replica.log.exists) await aside.setAside(replica.key, replica.key, 'damaged')
      replica.renewLog()
    }
    repair.isSetAside = repair.isCopying = true
    repair.mayBeSalvaged = false
    logger.info({ partition: replica.name }, 'copying a damaged replica from its leader')
  }

  /** The copies go first: a start that finds one takes the replica's own log for incomplete. */
  async #finish(replica: Replica, repair: Repair): Promise<void> {
    const { aside, logger } = this.#options
    const { key, name: partition } = replica
    for (const { name } of aside.of(key, 'damaged')) {
      // The new copy has turned out to be damaged too.
      if (replica.repair !== repair) return
      if (repair.wasLastCopy || (await this.#inspect(name, (copy) => outlasts(copy, replica)))) {
        await aside.setAside(name, key, 'kept')
        logger.warn(
          { partition },
          'keeping a damaged log that may hold lost records; see quorate kept-logs list',
        )
      } else await aside.delete(name)
    }
    if (replica.repair !== repair) return
    replica.repair = undefined
    logger.info({ partition }, 'a damaged replica is repaired and back in the ISR')
  }

  /** Offers the last copy for election if all of it is readable, or its new copy if that has got further. */
  async #verify(replica: Replica, repair: Repair): Promise<void> {
    const { aside, logger } = this.#options
    const { key, name: partition } = replica
    repair.mayBeSalvaged = false
    const [copy] = aside.of(key, 'damaged')
    const isWanted = (): boolean => replica.isAssigned && replica.partition.leader < 0
    const endOffset =
      copy === undefined
        ? await readableEnd(replica.log, isWanted).catch(unlessDamaged)
        : await this.#inspect(copy.name, (log) => readableEnd(log, isWanted))
    if (endOffset === undefined || replica.repair !== repair) return
    if (copy !== undefined && endOffset > replica.log.endOffset) {
      await replica.log.close()
      if (replica.log.exists) await aside.setAside(key, key, 'kept')
      await aside.putBack(copy)
      await replica.renewLog().load()
    }
    for (const { name } of aside.of(key, 'damaged')) await aside.setAside(name, key, 'kept')
    // The metadata forgets the damage now, but the log must not follow another leader with its gaps, also after a restart.
    await aside.markSalvaged(key)
    Object.assign(repair, { isCandidate: true, isSetAside: false, isCopying: false })
    if (replica.partition.replicas.length === 1) return
    logger.warn(
      { partition },
      'a salvaged log leads only if no other replica has as much; start or unregister the brokers of the others, and salvage those that are damaged',
    )
  }

  #accept(replica: Replica, repair: Repair): void {
    if (replica.repair !== repair) return
    replica.repair = undefined
    this.#options.logger.warn(
      { partition: replica.name },
      'the last copy of a damaged partition is readable again, and may lack records',
    )
  }

  /** @returns `undefined` if the log is too damaged to tell */
  async #inspect<Result>(
    name: string,
    read: (log: PartitionLog) => Result | Promise<Result>,
  ): Promise<Result | undefined> {
    let log: PartitionLog | undefined
    try {
      log = await this.#options.storage.open(name)
      return await read(log)
    } catch (error) {
      return unlessDamaged(error)
    } finally {
      await log?.close()
    }
  }
}

function unlessDamaged(error: unknown): undefined {
  if (isDamage(error)) return undefined
  throw error
}

/** Reads a whole log. @returns its end offset, or `undefined` if the result is no longer wanted */
async function readableEnd(
  log: Pick<PartitionLog, 'endOffset' | 'read' | 'startOffset'>,
  isWanted: () => boolean,
): Promise<Offset | undefined> {
  for (let offset = log.startOffset; offset < log.endOffset && isWanted();) {
    const last = (await log.read(offset, verifyBytes)).at(-1)
    if (last === undefined) return undefined
    offset = nextOffset(last)
  }
  return isWanted() ? log.endOffset : undefined
}

/** Whether a damaged copy may have committed records that the new copy never had, as after an unclean election. */
function outlasts(copy: PartitionLog, { log, partition }: Replica): boolean {
  const shared = epochEnding(log, copy.epochs.at(-1)?.epoch ?? -1)?.endOffset ?? log.startOffset
  if (followsUncleanElection(partition, copy)) return copy.endOffset > shared
  return decodeCheckpoint(copy.checkpoint).highWatermark > shared
}
