import { hash, randomUUID } from 'node:crypto'

/** The data of an event: 370 bytes as JSON. */
export type Line = {
  readonly order: string
  readonly customer: string
  readonly product: string
  readonly quantity: number
  readonly cents: number
  readonly currency: string
  readonly description: string
  readonly address: { readonly street: string; readonly city: string; readonly postcode: string }
}

/** An append of one event. It fails if its order has an event after offset `after`. */
export interface Append {
  readonly line: Line
  readonly after: number
  readonly key: string
  readonly metadata: { readonly requestId: string }
}

/** A store under test. Every append is synced before it resolves. */
export interface Subject {
  append(append: Append): Promise<unknown>
  /** Fills the store, where that is quicker than its appends. */
  load?(appends: readonly Append[]): Promise<void>
  /** Decodes the events with this tag, or all. */
  read(tag: string | undefined, onEvent: (offset: number, line: Line) => void): Promise<void> | void
  /** Microseconds of CPU in its processes so far. */
  cpu(): Promise<number> | number
  /** Discards the index, and builds it from the events. */
  rebuild?(): Promise<void> | void
  close(): Promise<void> | void
}

const products = 5_000
const words =
  'oak steel linen walnut lamp chair shelf table round narrow folding black white green large small'.split(
    ' ',
  )

export const tagsOf = ({
  order,
  customer,
  product,
}: Pick<Line, 'order' | 'customer' | 'product'>): string[] => [
  `order:${order}`,
  `customer:${customer}`,
  `product:${product}`,
]

/** An id that looks like a random UUID. */
export function idOf(kind: string, number: number): string {
  return hash('md5', `${kind} ${number}`).replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}

export function randomBelow(limit: number): number {
  return Math.floor(Math.random() * limit)
}

export function appendOf(order: string, customer: number, after: number): Append {
  const text = (count: number): string =>
    Array.from({ length: count }, () => words[randomBelow(words.length)]).join(' ')
  const line = {
    order,
    customer: idOf('customer', customer),
    product: `sku-${100_000 + randomBelow(products)}`,
    quantity: 1 + randomBelow(5),
    cents: 100 + randomBelow(50_000),
    currency: 'EUR',
    description: text(17),
    address: {
      street: `${1 + randomBelow(200)} ${text(2)} road`,
      city: text(1),
      postcode: `${10_000 + randomBelow(90_000)}`,
    },
  }
  // As it would arrive in a request: strings that were joined would be flattened during the measurement.
  return JSON.parse(
    JSON.stringify({ line, after, key: randomUUID(), metadata: { requestId: randomUUID() } }),
  ) as Append
}

export function ownCpu(): number {
  const { user, system } = process.cpuUsage()
  return user + system
}
