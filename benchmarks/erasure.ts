/** What erasures cost a projection and the nightly retention, in CPU time, beside the same work in a smaller store. */
import { sleep, systemClock } from '@quorate/base'
import { command, event, openStore, projection, type Store, table, type Tx } from '@quorate/store'
import { z } from 'zod'
import { inDirectory } from './report/in-directory.ts'
import { ownCpu } from './event-store/orders/workload.ts'
import { type Benchmark, median } from './table.ts'

const order = { customer: z.int(), cents: z.int() }
const byCustomer = { tags: ({ customer }: { customer: number }) => [`customer:${customer}`], tagsVersion: 1 }
const Ordered = event(1, order, byCustomer)
const Paid = event(2, order, { ...byCustomer, erased: (data) => ({ ...data, customer: -1 }) })
const ordersEach = 10
const shop = {
  Ordered,
  Paid,
  buy: command({ Ordered, Paid }, { from: z.int(), count: z.int() }, (tx, { from, count }) => {
    for (let number = from; number < from + count; number++)
      for (const write of [tx.Ordered, tx.Paid])
        write({ customer: Math.floor(number / ordersEach), cents: 1 })
  }),
  touch: command({}, {}, () => undefined),
}
type Shop = Store<typeof shop>

const orders = table(1, { offset: z.int(), ...order, isPaid: z.boolean() }, { key: 'offset' })
const pay = (tx: Tx<{ orders: typeof orders }>, { offset }: { offset: number }): void => {
  if (tx.orders.get(offset - 1) !== undefined) tx.orders.patch(offset - 1, { isPaid: true })
}
const ordersWith = (hasHandler: boolean) =>
  projection(
    'orders',
    shop,
    { orders },
    {
      Ordered: (tx, { offset, data }) => tx.orders.set({ offset, ...data, isPaid: false }),
      Paid: pay,
      ...(hasHandler && {
        '.erased': (tx, { data }) => data.removed.forEach((offset) => tx.orders.delete(offset)),
      }),
    },
    { version: 1 },
  )

export const benchmark: Benchmark = async function* ({ rows: events, seconds, runs }) {
  const count = 60 * seconds
  const small = await withShop(events / 10, (store) => erasing(store, true, count))
  const [handled, rebuilt] = await withShop(events, async (store) => [
    await erasing(store, true, count),
    await erasing(store, false, count, count),
  ])
  const cost = { unit: 'ms of CPU', target: 2, promise: 'at most' } as const
  for (const [how, { present, looks, images }] of [
    ['a handler', handled],
    ['rebuilds', rebuilt],
  ] as const) {
    const row = `with ${how}: looks that find another customer's row, in ${images} images`
    yield { row, unit: 'looks', value: present, peer: 'all looks', peerValue: looks, target: 1 }
  }
  const row = `an erasure with a handler, beside ${events} events`
  yield { row, ...cost, value: handled.cpuMs, peer: 'a tenth of the events', peerValue: small.cpuMs }
  const none = await withShop(0, (store) => retention(store, runs))
  const masked = await withShop(0.8 * events, (store) => retention(store, runs))
  const nightly = `retention of 10,000 events beside ${0.4 * events} masked ones`
  yield { row: nightly, ...cost, value: masked, peer: 'no masked events', peerValue: none }
}

function withShop<Result>(events: number, measure: (store: Shop) => Promise<Result>): Promise<Result> {
  return inDirectory(async (path) => {
    await using store = await openStore(shop, { path, history: 'permanent' })
    for (let from = 0; from < events / 2; from += 5_000) await store.execute.buy({ from, count: 5_000 })
    return await measure(store)
  })
}

/** Erases one customer a second, from number `after` + 1 on, and looks for a row of customer 0 every 10 ms. */
async function erasing(store: Shop, hasHandler: boolean, count: number, after = 0) {
  await using view = await store.project(ordersWith(hasHandler))
  await view.reached(store.offset)
  const [costs, offsets] = [[] as number[], new Set<number>()]
  let [looks, present] = [0, 0]
  const timer = setInterval(() => {
    looks += 1
    present += Number(view.image.orders.get(1) !== undefined)
    offsets.add(view.offset)
  }, 10)
  for (let customer = after + 1; customer <= after + count; customer++) {
    const [second, before] = [sleep(systemClock, 1_000), ownCpu()]
    await store.execute.touch({}, { erase: { tags: [`customer:${customer}`] } })
    if (hasHandler) await view.reached(store.offset)
    costs.push((ownCpu() - before) / 1_000)
    await second
  }
  await view.reached(store.offset)
  clearInterval(timer)
  return { cpuMs: median(costs), looks, present, images: offsets.size }
}

/** Masks all payments so far, and purges. @returns the median cost of a night on which 10,000 more have expired */
async function retention(store: Shop, nights: number): Promise<number> {
  const expire = (range: object = {}): Promise<void> =>
    store.execute.touch({}, { erase: { types: ['Paid'], olderThanMs: 1, ...range } })
  for (let after = 0, end = store.offset; after < end; after += 40_000) {
    await expire({ after, until: after + 40_000 })
    if (after % 160_000 === 120_000) await store.purge()
  }
  await store.purge()
  const costs: number[] = []
  for (let night = 0; night < nights; night++) {
    await store.execute.buy({ from: 0, count: 10_000 })
    await sleep(systemClock, 1_500)
    const before = ownCpu()
    await expire()
    costs.push((ownCpu() - before) / 1_000)
  }
  return median(costs)
}
