import { type Clock, type Logger, sleep } from '@quorate/base'
import { StoreError } from '../../errors.ts'
import {
  announceCommand,
  encodeAnnouncement,
  peerSchemasOf,
  recordedSchemaId,
} from '../../protocol/announcements.ts'
import type { Ordering } from '../../protocol/ordering.ts'
import type { Reply } from '../../protocol/reply.ts'
import type { Machine } from '../../state-machine/machine.ts'
import { migrationPending } from '../../state-machine/migrations/migrating-table-handler.ts'
import { migrateCommand } from '../../state-machine/migrations/migrations.ts'
import type { CommandExecutor, Folded } from '../leader/command-executor.ts'

/** Dependencies of a {@link MigrationRunner}. */
export interface MigrationRunnerOptions {
  readonly engine: Machine
  readonly ordering: Pick<Ordering, 'nodeId' | 'members'>
  readonly clock: Clock
  readonly logger: Logger
  readonly commandTimeoutMs: number
}

const pollMs = 20
/** How long a leader waits for a blocking node before it checks that the node is still a member. */
const departureMs = 10_000

/** Runs pending migrations while this node leads, and holds back the commands that need them. */
export class MigrationRunner {
  readonly #options: MigrationRunnerOptions
  readonly #folded: () => Folded
  #leaderId: number | undefined
  #executor: CommandExecutor | undefined
  /** Why the migration failed in this node's term. */
  #failure: StoreError | undefined
  /** Shared, so that commands resume in the order of their arrival. */
  #waiting: Promise<void> | undefined
  #others:
    | { readonly memberSchemas: Folded['memberSchemas']; readonly schemas: ReturnType<typeof peerSchemasOf> }
    | undefined
  #isStopped = false

  constructor(options: MigrationRunnerOptions, folded: () => Folded) {
    this.#options = options
    this.#folded = folded
  }

  /** `executor` is given if this node leads. */
  leadership(leaderId: number | undefined, executor: CommandExecutor | undefined): void {
    this.#leaderId = leaderId
    this.#executor = executor
    this.#failure = undefined
    if (executor !== undefined && this.#isPending) void this.#lead(executor)
  }

  stop(): void {
    this.#isStopped = true
    this.#executor = undefined
  }

  /**
   * Holds back a command that uses a table with a pending migration. A follower does not forward it either: an older leader
   * could misread its input.
   *
   * @returns undefined if the command may run now; otherwise its reply, from `resume` if the migration completes in time
   */
  hold(command: string, resume: () => Promise<Reply>): Promise<Reply> | undefined {
    const { migrations } = this.#options.engine
    if (this.#waiting === undefined && migrations.awaitedBy(command, this.#folded().state) === undefined)
      return undefined
    if (!migrations.affects(command)) return undefined
    this.#waiting ??= this.#wait(this.#options.commandTimeoutMs / 2).finally(
      () => (this.#waiting = undefined),
    )
    return this.#waiting.then(() => {
      const table = migrations.awaitedBy(command, this.#folded().state)
      if (table === undefined) return resume()
      const { code, message } = this.#failure ?? migrationPending(table)
      return { kind: 'failed', code, message }
    })
  }

  /**
   * Waits for the migrations that this node runs itself.
   *
   * @param expectsLeader - whether this node can lead without any other
   * @throws STORE_MIGRATION_FAILED
   */
  async completed(expectsLeader: boolean): Promise<void> {
    const { clock, commandTimeoutMs } = this.#options
    const dueMs = clock.now() + (expectsLeader ? commandTimeoutMs : 0)
    while (this.#canProgress) {
      const mayLead = this.#leaderId === undefined && clock.now() < dueMs
      if (this.#executor === undefined && !mayLead) return
      await sleep(clock, pollMs)
    }
    if (this.#failure !== undefined) throw this.#failure
  }

  get #isPending(): boolean {
    return this.#options.engine.migrations.arePending(this.#folded().state)
  }

  get #canProgress(): boolean {
    return (
      !this.#isStopped && this.#failure === undefined && this.#isPending && this.#blockedTable === undefined
    )
  }

  /** A table whose migration another member does not have yet. */
  get #blockedTable(): string | undefined {
    const { engine, ordering } = this.#options
    const { state, memberSchemas } = this.#folded()
    if (this.#others?.memberSchemas !== memberSchemas) {
      const others = new Map([...memberSchemas].filter(([id]) => id !== ordering.nodeId))
      this.#others = { memberSchemas, schemas: peerSchemasOf(engine, others) }
    }
    return engine.migrations.blockedBy(this.#others.schemas, state)
  }

  async #wait(timeoutMs: number): Promise<void> {
    const { clock } = this.#options
    const dueMs = clock.now() + timeoutMs
    while (this.#canProgress && clock.now() < dueMs) await sleep(clock, pollMs)
  }

  async #lead(executor: CommandExecutor): Promise<void> {
    const { clock, logger } = this.#options
    let checkMs = clock.now() + departureMs
    while (this.#executor === executor && this.#isPending) {
      const table = this.#blockedTable
      if (table === undefined) {
        const reply = await executor.run({ command: migrateCommand, input: new Uint8Array() })
        if (reply.kind === 'answered') return logger.info({}, 'the migrations are complete')
        if (reply.kind === 'failed' && !['STORE_UPGRADE_PENDING', 'STORE_OVERLOADED'].includes(reply.code)) {
          if (this.#executor === executor)
            this.#failure = new StoreError('STORE_MIGRATION_FAILED', reply.message)
          return logger.error({ code: 'STORE_MIGRATION_FAILED' }, reply.message)
        }
      } else if (clock.now() >= checkMs) {
        logger.info({ table }, `the migration of ${table} waits until all members are upgraded`)
        await this.#withdrawDeparted(executor).catch((err: unknown) =>
          logger.warn({ err }, 'the members could not be listed'),
        )
        checkMs = clock.now() + departureMs
      }
      await sleep(clock, pollMs)
    }
  }

  /** A node that was removed will never announce the new definition. */
  async #withdrawDeparted(executor: CommandExecutor): Promise<void> {
    const members = await this.#options.ordering.members?.list()
    for (const nodeId of this.#folded().memberSchemas.keys()) {
      if (nodeId === recordedSchemaId || members?.some(({ id }) => id === nodeId)) continue
      await executor.run({ command: announceCommand, input: encodeAnnouncement({ nodeId, outline: '' }) })
    }
  }
}
