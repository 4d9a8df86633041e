import { type SeededRandom, seededRandom } from '@quorate/base/testing'
import type { Partition } from '@quorate/broker'
import { type BalancerSettings, ConfigResource, type ControllerImage, planMoves } from '@quorate/controller'
import { addedReplicas, drainedBrokers, ownMoves } from '@quorate/controller/internal'
import { check } from '../checks/violation.ts'
import type { ApplicationOptions } from '../cluster/application.ts'
import type { BrokerDisks } from './broker-disks.ts'

/** Turns the balancer on for a third of the seeds. It has its own random stream, so the other seeds run as they do without it. */
export function drawBalancing(options: ApplicationOptions, disks: BrokerDisks): Balancing | undefined {
  const random = seededRandom(options.seed + 0xbb1b)
  return random.chance(1 / 3) ? new Balancing(options, disks, random) : undefined
}

/** The balancer's settings, an operator who drains brokers and pauses it, and the checks of its moves. */
export class Balancing {
  readonly settings: BalancerSettings
  readonly #options: ApplicationOptions
  readonly #disks: BrokerDisks
  readonly #random: SeededRandom
  #seen: ControllerImage | undefined
  #moves: ReadonlySet<string> = new Set()
  #hasPaused = false

  constructor(options: ApplicationOptions, disks: BrokerDisks, random: SeededRandom) {
    const { fetchTimeoutMs } = options
    this.#options = options
    this.#disks = disks
    this.#random = random
    this.settings = {
      replaceAfterMs: random.pick([5, 10]) * fetchTimeoutMs,
      maxCopiesPerBroker: random.pick([1, 2]),
      // Above what the clients write, or a copy would never end.
      throttleBytesPerSecond: random.chance(0.7) ? Math.ceil(100_000_000 / fetchTimeoutMs) : undefined,
    }
  }

  /** @param isCalm - the cluster is expected to settle, so the operator only ends a pause */
  step(image: ControllerImage, isCalm: boolean): void {
    const random = this.#random
    if (isCalm ? this.#hasPaused : random.chance(0.03)) {
      const paused = !isCalm && random.chance(0.3)
      this.#hasPaused ||= paused
      this.#disks.send((store) => store.execute.alterBalancer({ paused }))
    }
    if (isCalm || image.brokers.size === 0 || !random.chance(0.06)) return
    const [drained] = drainedBrokers(image)
    const brokerId = drained ?? random.pick([...image.brokers]).brokerId
    this.#disks.send((store) => store.attempt.alterBrokerDrain({ brokerId, drained: drained === undefined }))
  }

  afterEvent(image: ControllerImage): void {
    if (image === this.#seen) return
    const before = this.#seen
    this.#seen = image
    this.#options.monitor.check(() => {
      this.#checkNewMoves(image, before)
      checkThrottles(image)
    })
  }

  /** See `Application.missing`. */
  missing(image: ControllerImage): string | undefined {
    // A move may wait for a broker that never returns.
    if (
      [...image.partitions].some(({ replicas, isr, leader }) => leader === -1 || isr.length < replicas.length)
    )
      return undefined
    if (ownMoves.keys(image).length > 0) return 'the balancer still has a move'
    const rates = [...image.configs.prefix([ConfigResource.broker])]
    const rate = rates.find(
      ({ resourceName, name }) => resourceName !== '' && name.endsWith('.throttled.rate'),
    )
    if (rate !== undefined) return `broker ${rate.resourceName} is still throttled`
    const [move] = [...image.brokers].some(({ fenced }) => fenced) ? [] : planMoves(image).moves
    return (
      move && `the balancer has not moved ${move.topic}-${move.partitionId} for the reason ${move.reason}`
    )
  }

  #checkNewMoves(image: ControllerImage, before: ControllerImage | undefined): void {
    const { reach } = this.#options.monitor
    const known = this.#moves
    const moves = ownMoves.values(image)
    this.#moves = new Set(moves.map((move) => JSON.stringify(move)))
    for (const move of moves) {
      const partition = image.partitions.get([move.topicId, move.partitionId])
      if (partition === undefined || known.has(JSON.stringify(move))) continue
      const { name } = image.topics.get(move.topicId)!
      reach.balancerMoves += 1
      if (name.startsWith('__')) reach.internalPartitionsBalanced += 1
      // An operator may already have taken it over.
      if (targetOf(partition).join() !== move.replicas.join()) continue
      checkFactor(
        `${name}-${move.partitionId}`,
        before?.partitions.get([move.topicId, move.partitionId]),
        partition,
      )
    }
  }
}

type Assignment = Pick<Partition, 'addingReplicas' | 'removingReplicas' | 'replicas'>

function targetOf({ replicas, removingReplicas }: Assignment): number[] {
  return replicas.filter((id) => !removingReplicas.includes(id))
}

/**
 * A move of the balancer has as many replicas as the partition had, or as the reassignment that it redirects. Those differ if an
 * operator has raised the factor with the very target of the balancer's last move, which makes that reassignment the balancer's.
 *
 * @throws Violation
 */
export function checkFactor(name: string, before: Assignment | undefined, after: Assignment): void {
  const target = targetOf(after)
  const factor = after.replicas.length - addedReplicas(after).length
  const redirected = before !== undefined && before.addingReplicas.length > 0 ? targetOf(before) : undefined
  check(
    target.length === factor || target.length === redirected?.length,
    'the balancer keeps the replication factor',
    () => `${name} has ${factor} replicas, and moves to [${target.join(', ')}]`,
  )
}

/** The operator throttles with `*`, and every broker reads the balancer's throttle from its rows. */
function checkThrottles(image: ControllerImage): void {
  for (const { resourceName, name, value } of image.configs.prefix([ConfigResource.topic]))
    check(
      !name.endsWith('.throttled.replicas') || value === '*',
      'the balancer sets no configs',
      () => `${name} of ${resourceName} is ${value}`,
    )
}
