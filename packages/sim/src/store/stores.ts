import type { SeededRandom } from '@quorate/base/testing'
import type { NodeId } from '@quorate/raft'
import type { Application, ApplicationOptions, Client } from '../cluster/application.ts'
import { swarm, type SwarmConfiguration } from '../scenario/swarm.ts'
import { Archives, type ForcedArchive } from './archives.ts'
import { CommandHistory } from './command-history.ts'
import { CommittedChanges } from './committed-changes.ts'
import { Copies } from './copies.ts'
import { DirectoryCopy, directoryCopyIn } from './directory-copy.ts'
import { EntityModel } from './entity-model.ts'
import { ErasureModel } from './erasure-model.ts'
import { EventModel } from './event-model.ts'
import { HandlerFaults } from './handler-faults.ts'
import { JobModel } from './job-model.ts'
import { Rollout } from './rollout.ts'
import { StampMigration } from './stamps.ts'
import { StoreService } from './store-service.ts'

/** Choices that a test makes instead of the seed. */
export interface ForcedStores {
  /** `forked`: the store is copied as soon as it has an archive, which both then use. */
  readonly archive?: 'forked' | ForcedArchive
  /** A migration is rolled out, and not before the archive has a base. */
  readonly migrates?: true
  readonly erases?: boolean
  /** See `StoreServiceOptions.historyFrom`. */
  readonly historyFrom?: number
  readonly consumer?: JobModel['mode']
  /** See {@link Rollout.hasEffects}. */
  readonly hasEffects?: boolean
}

/** Real stores on the nodes, whose commands are called on any of them. */
export function stores(options: ApplicationOptions, forced: ForcedStores = {}): Application {
  const { monitor, random } = options
  const rollout = new Rollout(random, monitor.reach, forced.hasEffects)
  const services = new Map<NodeId, StoreService>()
  const history = new CommandHistory()
  const model = new EventModel(monitor.reach)
  const erasures = new ErasureModel(monitor.reach)
  const entities = new EntityModel(monitor.reach, erasures)
  const jobs = new JobModel(monitor.reach, random, forced.consumer)
  const mustWait = (): boolean =>
    forced.migrates === true && archives instanceof Archives && !archives.hasBase
  const migration = (forced.migrates ?? random.chance(0.4)) ? new StampMigration(random, mustWait) : undefined
  const archives = archivesOf(options, erasures, migration, forced.archive)
  const committed = new CommittedChanges(monitor.reach, (change) => {
    history.onRecords(change.records, change.offset)
    rollout.onCommitted(change, monitor.safety.leaderOf(change.epoch))
    model.onCommitted(change)
    erasures.onCommitted(change)
    entities.onCommitted(change)
    jobs.onCommitted(change)
    archives?.onCommitted(change)
    if (change.records.some(({ type }) => type === '.migrating')) monitor.reach.migrationSteps += 1
    migration?.onAnnounced(change.announced)
    for (const [index, record] of change.records.entries())
      if (record.type === 'stamped') migration?.onStamped(change.offset + index, record.data)
  })
  const copies = new Copies(options, erasures)
  const storages = new Map<NodeId, boolean>()
  const shared = {
    ...options,
    history,
    rollout,
    committed,
    model,
    erasures,
    entities,
    copies,
    jobs,
    handlerFaults: new HandlerFaults(options),
    archives,
    migration,
    erases: forced.erases ?? random.chance(0.6),
    isOnDisk(node: NodeId): boolean {
      if (!storages.has(node) || random.chance(0.1)) storages.set(node, random.chance(0.5))
      return storages.get(node)!
    },
    nodes: () => [...services.keys()],
    historyFrom: forced.historyFrom ?? random.pick([0, 0, 0, 0, 0, 20, 50, 100, 400, Infinity]),
    answered: new Set<string>(),
  }
  return {
    start: (host) => {
      const service = new StoreService(host, shared)
      services.set(host.node.id, service)
      return service
    },
    outlastsFaults: true,
    watchesVoters: true,
    afterRun: () => copies.restore().then(() => archives?.restore()),
    heal() {
      entities.hasFaults = false
      archives?.heal()
    },
    missing() {
      // A consumer that lacks an event comes first: while it keeps writing, archives and projections are briefly behind too.
      const missing =
        entities.missing ??
        jobs.missing ??
        [...services.values()]
          .map((service) => (service.isCurrent ? service.missing : undefined))
          .find(Boolean)
      if (missing === undefined) archives?.freeze()
      return missing
    },
    isCopying: () => [...services.values()].some((service) => service.isCurrent && service.isCopying),
    openClient: (random) => new StoreClient(random, rollout, () => [...services.values()]),
  }
}

function archivesOf(
  options: ApplicationOptions,
  erasures: ErasureModel,
  migration: StampMigration | undefined,
  forced: ForcedStores['archive'],
): Archives | DirectoryCopy | undefined {
  if (forced === 'forked') return new DirectoryCopy(options, options.random, 0)
  if (forced !== undefined || options.random.chance(0.6))
    return new Archives(options, erasures, migration, forced)
  return directoryCopyIn(options)
}

/** Most runs replace disks, and have few enough faults that rollouts complete. */
export function swarmOfStores(seed: number): SwarmConfiguration {
  // The checks of a store grow with its history, so the longest runs would take minutes.
  const configuration = { ...withLargerTransfers(swarm(seed)), maxEvents: 50_000 }
  if (seed % 5 === 0) return configuration
  const { profile, faults, faultRate, crashes, cluster } = configuration
  const { snapshotIntervalBytes, maxUncommittedBytes } = cluster.tuning
  // Each snapshot and each announcement has a whole definition.
  const tuning = {
    ...cluster.tuning,
    ...(snapshotIntervalBytes && { snapshotIntervalBytes: 10 * snapshotIntervalBytes }),
    ...(maxUncommittedBytes && { maxUncommittedBytes: 5 * maxUncommittedBytes }),
  }
  return {
    ...configuration,
    cluster: { ...cluster, tuning },
    faults:
      profile === 'leases'
        ? faults
        : [...faults, 'killAndStart', 'replaceDisk', 'addVoter', 'startAll', 'heal'],
    faultRate: faultRate / 2,
    crashes: { ...crashes, rate: crashes.rate / 4 },
    steps: Math.ceil(0.7 * configuration.steps),
    losesMajority: false,
  }
}

/** A store's snapshot has tens of kilobytes, which would otherwise take longer than a run may. */
function withLargerTransfers(configuration: SwarmConfiguration): SwarmConfiguration {
  const { cluster } = configuration
  const { snapshotFetchMaxBytes: chunk, snapshotFetchBytesPerSecond: rate } = cluster.tuning
  const tuning = {
    ...cluster.tuning,
    ...(chunk && { snapshotFetchMaxBytes: 10 * chunk }),
    ...(rate && { snapshotFetchBytesPerSecond: 10 * rate }),
  }
  return { ...configuration, cluster: { ...cluster, tuning } }
}

/** Calls one command at a time, each on a random node, and advances the rollout. */
class StoreClient implements Client {
  readonly #random: SeededRandom
  readonly #rollout: Rollout
  readonly #services: () => readonly StoreService[]
  /** Where it waits for an answer, which does not come if the process dies. */
  #service: StoreService | undefined

  constructor(random: SeededRandom, rollout: Rollout, services: () => readonly StoreService[]) {
    this.#random = random
    this.#rollout = rollout
    this.#services = services
  }

  step(): void {
    this.#rollout.step()
    if (this.#service?.isCurrent) return
    const running = this.#services().filter(({ isCurrent }) => isCurrent)
    if (running.length === 0) return
    const service = this.#random.pick(running)
    this.#service = service
    service.callAny(this.#random.upTo(8), () => (this.#service = undefined))
  }
}
