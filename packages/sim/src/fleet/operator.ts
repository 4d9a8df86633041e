import { errorCode } from '@quorate/base'
import { backupStore } from '@quorate/store'
import { check } from '../checks/violation.ts'
import type { Stage } from './faults.ts'
import type { Host } from './host.ts'

interface Backup {
  readonly offset: number
  readonly pieces: readonly Uint8Array[]
}

/** The errors of a command that the faults explain. */
const expected: ReadonlySet<string | undefined> = new Set([
  'STORE_CLOSED',
  'STORE_NO_LEADER',
  'STORE_OUTCOME_UNKNOWN',
])

/** Changes the units and the routes, takes backups, and restores them. */
export class Operator {
  /** The commands that have no outcome yet, by the process that has sent each. */
  readonly #pending = new Map<Promise<unknown>, Host>()
  readonly #stage: Stage
  readonly #units: readonly string[]
  readonly #backups: Backup[] = []

  constructor(stage: Stage) {
    this.#stage = stage
    this.#units = Array.from({ length: 3 + stage.site.random.upTo(12) }, (_, index) => `u${index}`)
  }

  get isBusy(): boolean {
    return [...this.#pending.values()].some(({ isDead }) => !isDead)
  }

  /** Sends one command from a random process. */
  change(): void {
    const { random, model, reach } = this.#stage.site
    const { host, node, client } = random.pick(this.#stage.machines)
    const attempt = (node ?? client)?.attempt
    if (host === undefined || host.isPaused || attempt === undefined) return
    const unit = random.pick(this.#units)
    const members = Array.from(model.tables['workers.members'].values(), ({ id }) => id)
    const route = () => ({
      group: random.upTo(3),
      name: random.upTo(4),
      value: random.chance(0.6) ? random.upTo(3) : undefined,
    })
    const [name, input] = random.pick([
      ['add', { unit }],
      ['move', { unit, to: random.pick([undefined, ...members]) }],
      [random.pick(['add', 'remove'] as const), { unit }],
      ['route', { changes: [route()] }],
      ['route', { changes: [route(), route(), route()] }],
    ] as const)
    this.#stage.site.trace(host.id, 'propose', `${name} ${JSON.stringify(input)}`)
    const sent: Promise<unknown> = attempt[name](input as never)
      .then(
        () => (reach.commandsAnswered += 1),
        (error) =>
          expected.has(errorCode(error)) || host.fail('a process of a fleet fails only by a fault', error),
      )
      .then(() => this.#pending.delete(sent))
    this.#pending.set(sent, host)
  }

  /** Backs up the image of a random node, which may lag or belong to a lost history. Only a node without records may refuse. */
  backUp(): void {
    const { site, machines } = this.#stage
    const { host, node, isStopping } = site.random.pick(machines.filter(({ client }) => client === undefined))
    if (host === undefined || host.isPaused || isStopping || node === undefined) return
    const pieces: Uint8Array[] = []
    const stream = new WritableStream<Uint8Array>({ write: (piece) => void pieces.push(piece) })
    const isEmpty = node.offset === 0
    backupStore(node, stream, { allowStale: true }).then(
      ({ offset }) => this.#backups.push({ offset, pieces }),
      (error: unknown) => {
        if (isEmpty && errorCode(error) === 'STORE_NODE_EMPTY') return
        host.fail('a process of a fleet fails only by a fault', error)
      },
    )
  }

  /**
   * Stops the voters, and restores a backup on one of them; the others join when they start. Clients and observers keep running,
   * so their members act until their leases end. @throws Violation
   */
  async restore(): Promise<void> {
    const { site, machines } = this.#stage
    const { random, model, reach, sessionTimeoutMs } = site
    if (this.#backups.length === 0) return
    const { offset, pieces } = random.pick(this.#backups)
    const voters = machines.filter(({ kind }) => kind === 'voter')
    const founder = random.pick(voters)
    site.trace(founder.id, 'fault', `restore of offset ${offset}, from offset ${model.offset}`)
    for (const voter of voters) {
      site.network.forget(voter.id)
      voter.kill()
    }
    await site.run(random() * random() * 0.5 * sessionTimeoutMs)
    const beganMs = site.time.nowMs
    reach.backupsRestored += 1
    reach.restoresThatLostWrites += Number(offset !== model.offset)
    site.history = { number: site.history.number + 1, founders: [founder.id] }
    model.beginRestore()
    founder.start(ReadableStream.from(pieces))
    const isRestored = await site.run(5 * sessionTimeoutMs, () => founder.node !== undefined)
    check(isRestored, 'a healed majority makes progress', () => 'a restore does not finish')
    const { restoredAt } = founder.node!
    model.endRestore(offset, restoredAt)
    site.calls.onRestore(restoredAt, beganMs, sessionTimeoutMs)
  }
}
