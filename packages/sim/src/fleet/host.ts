import { errorCode, type Logger, silentLogger } from '@quorate/base'
import type { NodeId } from '@quorate/raft'
import type { Transport } from '@quorate/transport'
import { type Rule, Violation } from '../checks/violation.ts'
import { networkTransport } from '../machine/network-transport.ts'
import { NodeClock } from '../machine/node-clock.ts'
import type { Site } from './site.ts'

/** The ports of one process. Everything that runs on them ends with it. */
export class Host {
  readonly site: Site
  readonly id: NodeId
  readonly clock: NodeClock
  readonly logger: Logger
  readonly transport: Transport
  isDead = false
  /** `action` is called once, when the next request for `command` has left. */
  afterSending: { readonly command: string; readonly action: () => void } | undefined

  constructor(site: Site, id: NodeId, clockRate: number) {
    this.site = site
    this.id = id
    this.clock = new NodeClock(site.time, { rate: clockRate, wallOffsetMs: 0 })
    // A restore relies on a right wall clock. Sessions use only the monotonic one, which drifts.
    this.clock.wallTime = () => Math.floor(1_700_000_000_000 + site.time.nowMs)
    const warn = (fields: object, message: string): void => {
      const { code, err } = fields as { readonly code?: string; readonly err?: unknown }
      if (!this.isDead) site.trace(id, 'fail', `${code ?? message} ${errorCode(err) ?? ''}`)
    }
    const error = (fields: object, message: string): void => {
      warn(fields, message)
      // A command of the fleet has thrown.
      if ('command' in fields && 'err' in fields)
        this.fail('a process of a fleet fails only by a fault', fields.err)
    }
    this.logger = { ...silentLogger, warn, error }
    this.transport = networkTransport(site.network.channel(id, this.clock, 'rpc'), this.clock, (frame) =>
      this.onSent(frame),
    )
  }

  get isPaused(): boolean {
    return this.clock.isStopped
  }

  /** The options that every store and client takes. */
  get ports() {
    const { site, clock, logger } = this
    return { clock, logger, random: site.random, commandTimeoutMs: site.scaled(4_000) }
  }

  /** A request has left. It names its commands in plain text. */
  onSent(request: Uint8Array): void {
    const { afterSending } = this
    if (afterSending === undefined || !Buffer.from(request).includes(afterSending.command)) return
    this.afterSending = undefined
    afterSending.action()
  }

  /** Reports an error that the process must not get. */
  fail(rule: Rule, error: unknown): void {
    const what = `process ${this.id}: ${errorCode(error)}: ${String(error)}`
    if (!this.isDead) this.site.report(new Violation(rule, what, { cause: error }))
  }

  kill(isMachineDown: boolean): void {
    this.isDead = true
    this.clock.kill()
    this.site.network.disconnect(this.id, isMachineDown)
  }
}
