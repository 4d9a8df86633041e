/** One of three processes: `node main.ts ID`. PEERS, PORT and KAFKA_BROKERS override its addresses. */
import { openStore } from '@quorate/store'
import { front } from './front.ts'
import { relay } from './relay.ts'
import { shop } from './shop.ts'

const id = Number(process.argv[2])
const {
  PEERS = '127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003',
  PORT = 8_000 + id,
  KAFKA_BROKERS,
} = process.env
const peers = Object.fromEntries(PEERS.split(',').map((address, index) => [index + 1, address]))

const store = await openStore(shop, { id, peers, path: `shop-${id}`, history: 'permanent', shed: true })

/** Stands for a payment provider. The call may be repeated, so a real one gets the order as its idempotency key. */
const charge = async (_order: string, cents: number): Promise<boolean> => cents <= 10_000

const saga = await store.consume('payments', { types: ['Ordered'] }, async ({ data }, { execute }) =>
  execute.settle({ ...data, isPaid: await charge(data.order, data.cents) }),
)
const consumers = KAFKA_BROKERS ? [saga, await relay(store, KAFKA_BROKERS.split(','))] : [saga]

const server = await front(store)
server.listen(Number(PORT), '127.0.0.1', () => console.log(`shop ${id} listens on http://127.0.0.1:${PORT}`))

const stopped = new Promise<undefined>((resolve) =>
  ['SIGINT', 'SIGTERM'].map((signal) => process.once(signal, () => resolve(undefined))),
)
const failure = await Promise.race([stopped, store.failed, ...consumers.map(({ failed }) => failed)])
await store.close()
if (failure !== undefined) throw failure
process.exit()
