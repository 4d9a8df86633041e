import type { Store } from '@quorate/store'
import { remindAt, type serviceOf } from './definition.ts'
import type { Books } from './task.ts'

type Service = Store<ReturnType<typeof serviceOf>>
type Sales = { reached(offset: number): Promise<{ revenue: Iterable<{ cents: number }> }> }

/** Reads everything. Nobody may be writing. */
export async function booksOf(store: Service, view: Sales): Promise<Books> {
  const offset = await store.barrier()
  const orders: Record<string, string[]> = {}
  const reviews: Record<string, number> = {}
  let [paid, projected] = [0, 0]
  for await (const event of store.events()) {
    if (event.type === 'Reviewed') reviews[event.data.customer] = (reviews[event.data.customer] ?? 0) + 1
    if (event.type === 'Paid') paid += event.data.cents
    if ('order' in event.data) (orders[event.data.order] ??= []).push(event.type)
  }
  for (const { cents } of (await view.reached(offset)).revenue) projected += cents
  const carts = Object.fromEntries([...store.image.carts].map(({ cart, revision }) => [cart, revision]))
  return {
    orders,
    reviews,
    carts,
    cents: [paid, projected],
    consumerFaults: await Array.fromAsync(consumerFaults(store)),
  }
}

/** The most milliseconds by which a reminder has missed its deadline, apart from that of the event at the offset `except`. */
export async function longestDelayMs(store: Service, except: number): Promise<number> {
  const deadlines = new Map<number, number>()
  let longestMs = 0
  for await (const event of store.events({ types: ['Ordered', 'Reminded'] })) {
    if (event.type === 'Ordered') deadlines.set(event.offset, remindAt(event))
    else if (event.data.of !== except)
      longestMs = Math.max(longestMs, event.timeMs - deadlines.get(event.data.of)!)
  }
  return longestMs
}

async function* consumerFaults(store: Service): AsyncGenerator<string, void, undefined> {
  const [deadlines, unsettled] = [new Map<number, number>(), {} as Record<string, string[]>]
  let turnover = 0
  for await (const event of store.events({ types: ['Ordered', 'Paid', 'Cancelled', 'Reminded'] })) {
    const { type, data, offset, timeMs } = event
    if (type === 'Ordered') {
      deadlines.set(offset, remindAt(event))
      ;(unsettled[data.product] ??= []).push(data.order)
      turnover += data.cents
    } else if (type === 'Reminded') {
      if (timeMs < (deadlines.get(data.of) ?? Infinity))
        yield `the reminder of ${data.of} is early or repeated`
      deadlines.delete(data.of)
    } else if (unsettled[data.product]?.shift() !== data.order)
      yield `order ${data.order} was settled out of turn`
  }
  for (const offset of deadlines.keys()) yield `the order at ${offset} has no reminder`
  if (turnover !== store.image.turnover) yield `the turnover is ${store.image.turnover}, not ${turnover}`
}
