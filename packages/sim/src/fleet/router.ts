import { isDeepStrictEqual } from 'node:util'
import { errorCode, sleep } from '@quorate/base'
import type { ClientChange, Definition, StoreClient } from '@quorate/store'
import { check } from '../checks/violation.ts'
import { idOf, type TableName, type Tables } from './checks/model.ts'
import type { ControlPlane } from './definition.ts'
import type { Host } from './host.ts'
import type { Site } from './site.ts'

interface Selection {
  readonly table: TableName
  readonly prefix: readonly (string | number)[]
}

const selections: readonly Selection[] = [
  { table: 'workers.units', prefix: [] },
  { table: 'workers.members', prefix: [] },
  { table: 'workers.assignments', prefix: [] },
  { table: 'workers.assignments', prefix: ['m1'] },
  { table: 'workers.assignments', prefix: ['m201'] },
  { table: 'routes', prefix: [] },
  { table: 'routes', prefix: [0] },
  { table: 'routes', prefix: [1] },
  { table: 'routes', prefix: [1, 2] },
]

/** A client's copy of the rows that it has chosen. It outlives the client's processes, which resume it with `after`. */
export class Router {
  readonly #site: Site
  readonly #selections: readonly Selection[]
  /** By table and key. */
  readonly #rows = new Map<string, unknown>()
  #offset: number | undefined

  constructor(site: Site) {
    const { random } = site
    this.#site = site
    this.#selections = random.shuffled(selections).slice(0, 1 + random.upTo(4))
  }

  get isUpToDate(): boolean {
    return this.#offset !== undefined && isDeepStrictEqual(this.#rows, this.#chosen(this.#site.model.tables))
  }

  /** Follows the rows until the client closes. It reads slowly at times, and ends iterations to begin others. */
  async follow(host: Host, client: StoreClient<ControlPlane>): Promise<void> {
    const site = this.#site
    const { random, reach, model, sessionTimeoutMs } = site
    const rest = (most: number): Promise<void> =>
      sleep(host.clock, site.hasFaults ? random() * random() * most * sessionTimeoutMs : 0)
    try {
      for (;;) {
        const after = random.chance(0.8) ? this.#offset : undefined
        const { offset: committed } = model
        const stop = new AbortController()
        host.clock.setTimer(random.between(0, 6) * sessionTimeoutMs, () => stop.abort())
        reach.iterationsResumed += Number(after !== undefined)
        let needsReset = after === undefined
        const options = { tables: this.#selections as never, after, signal: stop.signal }
        for await (const change of client.changes(options)) {
          if (host.isDead) return
          site.check(() => this.#apply(host, change, committed, needsReset))
          needsReset = false
          if (random.chance(0.1)) await rest(1)
        }
        await rest(2)
      }
    } catch (error) {
      if (errorCode(error) !== 'STORE_CLOSED') host.fail("a client's rows equal the model", error)
    }
  }

  /** @param committed - the store's offset when the iteration began */
  #apply({ id }: Host, change: ClientChange<Definition>, committed: number, needsReset: boolean): void {
    const { model, reach } = this.#site
    const { offset, reset } = change
    const least = Math.max(this.#offset ?? 0, committed)
    this.#site.trace(id, 'read', `${reset ? 'reset' : 'delta'} to ${offset}`)
    check(
      offset >= least,
      "a client's offsets never decrease",
      () => `router ${id}: ${offset} after ${least}`,
    )
    check(reset || !needsReset, "a client's rows equal the model", () => `router ${id} begins with a delta`)
    if (!reset) reach.deltasChecked += 1
    else if (needsReset) reach.firstResets += 1
    else reach[this.#offset! < model.restoredAt ? 'resetsAfterRestore' : 'resetsAfterAbsence'] += 1
    if (reset) this.#rows.clear()
    for (const table of new Set(this.#selections.map((selection) => selection.table))) {
      const rows = table.split('.').reduce((scope, name) => scope[name], change.rows)
      for (const { key, after } of rows) {
        if (after === undefined)
          reach.deletionsDelivered += Number(this.#rows.delete(`${table} ${idOf(key)}`))
        else this.#rows.set(`${table} ${idOf(key)}`, after)
      }
    }
    this.#offset = offset
    const tables = model.at(offset)
    check(tables !== undefined, "a client's rows equal the model", () => `no state has the offset ${offset}`)
    const expected = this.#chosen(tables)
    const wrong = [...expected.keys(), ...this.#rows.keys()].find(
      (key) => !isDeepStrictEqual(this.#rows.get(key), expected.get(key)),
    )
    check(wrong === undefined, "a client's rows equal the model", () => {
      const rows = [this.#rows, expected].map((each) => JSON.stringify(each.get(wrong!)))
      return `at offset ${offset}, router ${id} has ${wrong} as ${rows.join(' instead of ')}`
    })
  }

  #chosen(tables: Tables): Map<string, unknown> {
    const rows = new Map<string, unknown>()
    for (const { table, prefix } of this.#selections)
      for (const [key, row] of tables[table])
        if (key.startsWith(idOf(prefix))) rows.set(`${table} ${key}`, row)
    return rows
  }
}
