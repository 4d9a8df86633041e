import { checkedOptions, flag, matching, onlyFields, optional, withDefault } from '@quorate/base'
import { ShardError } from '../errors.ts'
import { maxKeyBytes } from '../protocol/command-apis.ts'
import type { ShardRange, ShardTable, ShardTableWriter } from './definition.ts'
import { afterKey, afterPrefix, compareKeys } from './key-order.ts'
import { checkPlace, checkReach, prefixOf, type Routing } from './scope.ts'
import type { Transaction } from './transaction.ts'
import { decodeValue, encodeValue } from './values.ts'

const bound = optional(matching<string>('a well-formed string', isWellFormed))
const rangeCheck = onlyFields({
  prefix: bound,
  gt: bound,
  gte: bound,
  lt: bound,
  lte: bound,
  reverse: withDefault(flag, false),
  limit: withDefault(
    matching<number>(
      'an integer of 0 or more',
      (given) => given === Infinity || (Number.isInteger(given) && (given as number) >= 0),
    ),
    Infinity,
  ),
})

/** What `tx` has for one table. */
export class TableView implements ShardTableWriter {
  readonly #table: ShardTable
  readonly #transaction: Transaction
  readonly #routing: Routing

  constructor(table: ShardTable, transaction: Transaction, routing: Routing) {
    this.#table = table
    this.#transaction = transaction
    this.#routing = routing
  }

  get(key: string): unknown {
    const { name, value: schema } = this.#table
    const bytes = this.#transaction.get(this.#rowOf(key))
    return bytes && decodeValue(name, key, schema, bytes)
  }

  set(key: string, value: unknown): void {
    if (!this.#transaction.takesWrite()) return
    const { name, value: schema } = this.#table
    const row = this.#rowOf(key)
    checkPlace(this.#table, this.#routing, key)
    this.#transaction.write(row, encodeValue(name, key, schema, value, this.#transaction.maxBytes))
  }

  delete(key: string): void {
    if (this.#transaction.takesWrite()) this.#transaction.write(this.#rowOf(key), undefined)
  }

  range(range: ShardRange = {}): Promise<[string, unknown][]> {
    return this.#transaction.range(() => this.#range(range))
  }

  async #range(range: ShardRange): Promise<[string, unknown][]> {
    const { name, value: schema } = this.#table
    const given = checkedOptions('range', rangeCheck, range)
    const { gt, gte, lt, lte, reverse, limit } = given
    const root = `${name}/`
    const prefix = root + prefixOf(this.#table, this.#routing, given)
    const rowsOf = (exact: string | undefined, before: string | undefined): string[] => [
      ...(exact === undefined ? [] : [root + exact]),
      ...(before === undefined ? [] : [afterKey(root + before)]),
    ]
    const bounds = {
      gte: [prefix, ...rowsOf(gte, gt)].toSorted(compareKeys).at(-1)!,
      lt: [afterPrefix(prefix), ...rowsOf(lt, lte)].toSorted(compareKeys)[0]!,
    }
    return (await this.#transaction.rows(bounds, reverse, limit)).map(([row, bytes]) => {
      const key = row.slice(root.length)
      return [key, decodeValue(name, key, schema, bytes)]
    })
  }

  #rowOf(key: string): string {
    checkKey(key, `a key of ${this.#table.name}`)
    checkReach(this.#table, this.#routing, key)
    return `${this.#table.name}/${key}`
  }
}

/** @throws TypeError, SHARD_LIMIT_EXCEEDED */
export function checkKey(key: unknown, what: string): asserts key is string {
  if (!isWellFormed(key)) throw new TypeError(`${what} must be a well-formed string`)
  if (3 * key.length <= maxKeyBytes || Buffer.byteLength(key) <= maxKeyBytes) return
  const message = `${what} has ${Buffer.byteLength(key)} bytes, and the limit is ${maxKeyBytes}`
  throw new ShardError('SHARD_LIMIT_EXCEEDED', message)
}

function isWellFormed(given: unknown): given is string {
  return typeof given === 'string' && given.isWellFormed()
}
