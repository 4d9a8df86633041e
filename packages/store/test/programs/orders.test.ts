// Virtual time.
import t from 'tap'
import { z } from 'zod'
import { command, event, given, refuse, table } from '../../src/index.ts'
import { everywhere } from './everywhere.ts'

const status = z.enum(['placed', 'shipped', 'cancelled'])
const orders = table(1, { id: z.string(), status, carrier: z.string().optional() }, { key: 'id' })
const Placed = event(2, { id: z.string(), items: z.array(z.string()).min(1) }).changes(
  { orders },
  (tx, { id }) => tx.orders.set({ id, status: 'placed' }),
)
const Shipped = event(3, { id: z.string(), carrier: z.string() }).changes({ orders }, (tx, { id, carrier }) =>
  tx.orders.patch(id, { status: 'shipped', carrier }),
)
const Cancelled = event(4, { id: z.string() }).changes({ orders }, (tx, { id }) =>
  tx.orders.patch(id, { status: 'cancelled' }),
)
const place = command({ Placed }, Placed.fields, (tx, order) => tx.Placed(order))
const ship = command({ orders, Shipped }, Shipped.fields, (tx, shipment) => {
  const found = tx.orders.get(shipment.id)?.status ?? 'unknown'
  return found === 'placed' ? tx.Shipped(shipment) : refuse('not-placed', { found })
})
const cancel = command({ orders, Cancelled }, Cancelled.fields, (tx, order) =>
  tx.orders.get(order.id)?.status === 'placed' ? tx.Cancelled(order) : refuse('too-late'),
)
const shop = { orders, Placed, Shipped, Cancelled, place, ship, cancel }

const placed = { type: 'Placed', data: { id: 'o1', items: ['tea'] } } as const
const shipped = { type: 'Shipped', data: { id: 'o1', carrier: 'DHL' } } as const

t.test('what happens to an order is tested without a store', async (t) => {
  const { records, image } = given(shop, [placed]).when.ship(shipped.data)
  t.same(records, [shipped])
  t.same(image.orders.get('o1'), { id: 'o1', status: 'shipped', carrier: 'DHL' })
  t.match(given(shop, [placed, shipped]).when.cancel({ id: 'o1' }), {
    records: [],
    answer: { code: 'too-late' },
  })
  const cancelled = { type: 'orders', set: { id: 'o1', status: 'cancelled' } } as const
  t.match(given(shop, [cancelled]).when.ship(shipped.data).answer, { details: { found: 'cancelled' } })
})

everywhere('readers are told what happened, and how things stand', shop, async (t, [one, two, three]) => {
  await one.execute.place(placed.data)
  await two.barrier()
  const { offset } = two
  await three.execute.ship(shipped.data)
  await two.barrier()
  for await (const { records, rows, reset } of two.changes({ after: offset })) {
    t.same({ records, reset }, { records: [shipped], reset: false })
    t.match([...rows.orders], [{ before: { status: 'placed' }, after: { status: 'shipped' } }])
    break
  }
})
