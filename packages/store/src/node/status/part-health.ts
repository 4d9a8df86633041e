import type { Logger } from '@quorate/base'
import type { Definition, Image } from '../../schema/definition/parts.ts'
import type { Trouble } from '../../problems/problem.ts'

/** What a {@link HealthCheck} may read. */
export interface HealthView<D extends Definition = Definition> {
  /** The committed image of the whole definition. */
  readonly image: Image<D>
  /** On the monotonic clock. */
  readonly nowMs: number
  readonly isLeader: boolean
  /** The commands of the current leader get it from `termOf`. */
  readonly term: number
  /** The node's. A command has none, because its writes may never commit. */
  readonly logger?: Logger
}

/** A monitor serves it as `quorate_${name}`. */
export interface PartGauge {
  readonly name: string
  readonly help: string
  readonly value: number
}

export interface HealthReport {
  readonly gauges: readonly PartGauge[]
  readonly troubles: readonly (Trouble | undefined | false)[]
}

/** A ready node calls it once a second, unless it is an observer. It must be quick, and must not write. One that throws reports nothing. */
export type HealthCheck<D extends Definition = Definition> = (view: HealthView<D>) => HealthReport

const createHealthCheck = Symbol.for('quorate.health')

interface WithHealth {
  readonly [createHealthCheck]?: () => HealthCheck
}

/** Lets a top-level part supply gauges and problems to every store that has it. `create` is called once for each node. */
export function withHealth<Part extends object, D extends Definition>(
  part: Part,
  create: () => HealthCheck<D>,
): Part {
  return Object.defineProperty(part, createHealthCheck, { value: create })
}

/** The gauges and troubles of a definition's parts. A status or a scrape only reads the result of the last check. */
export class PartHealth implements HealthReport {
  gauges: HealthReport['gauges'] = []
  troubles: HealthReport['troubles'] = []
  readonly #factories: readonly (() => HealthCheck)[]
  readonly #view: () => HealthView | undefined
  readonly #logger: Logger
  #checks: readonly HealthCheck[] | undefined

  /**
   * @param definition - a program's own state machine has none
   * @param view - returns `undefined` while this node must not report, as when its image may be stale
   */
  constructor(definition: Definition | undefined, view: () => HealthView | undefined, logger: Logger) {
    this.#factories = Object.values(definition ?? {}).flatMap(
      (part) => (part as WithHealth)[createHealthCheck] ?? [],
    )
    this.#view = view
    this.#logger = logger
  }

  check(): void {
    if (this.#factories.length === 0) return
    const view = this.#view()
    this.#checks ??= this.#factories.map((create) => create())
    const reports = view === undefined ? [] : this.#checks.flatMap((check) => this.#run(check, view) ?? [])
    this.gauges = reports.flatMap(({ gauges }) => gauges)
    this.troubles = reports.flatMap(({ troubles }) => troubles)
  }

  /** A timer calls this, so an error would end the process. It is no warning, because a check also fails on renamed tables. */
  #run(check: HealthCheck, view: HealthView): HealthReport | undefined {
    try {
      return check(view)
    } catch (err) {
      this.#logger.debug({ err }, 'a health check has failed')
      return undefined
    }
  }
}
