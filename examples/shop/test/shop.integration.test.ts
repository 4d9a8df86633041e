import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { freeAddress, seededRandom } from '@quorate/base/testing'
import { startKafka } from '@quorate/server/kafka'
import { connectStore } from '@quorate/store'
import { eventually, launch, terminate } from '@quorate/testkit'
import { Kafka, logLevel } from 'kafkajs'
import t from 'tap'
import { shop } from '../src/shop.ts'

const seconds = Number(process.env['KILL_SECONDS'] ?? 8)
const program = join(import.meta.dirname, '..', 'src', 'main.ts')
t.setTimeout(1_000 * seconds + 1_200_000)

t.test(
  `under ${seconds} s of kills, nothing is oversold, each order settles once, and Kafka has each event once`,
  async (t) => {
    const [cwd, random] = [t.testdir(), seededRandom(1)]
    await using kafka = await startKafka({ topics: ['shop-events'] })
    const brokers = kafka.brokers.map(({ address }) => address)
    const addresses = await Promise.all(Array.from({ length: 6 }, () => freeAddress()))
    const [peers, fronts] = [addresses.slice(0, 3), addresses.slice(3)]
    const start = (index: number) => {
      const env = {
        PEERS: peers.join(),
        PORT: fronts[index]!.split(':')[1],
        KAFKA_BROKERS: brokers.join(),
        PAY_WITHIN_MS: '3000',
        MONITOR_PORT: '0',
        OPERATOR_PORT: '0',
        BOOTSTRAP_UNTIL: String(Math.round(Date.now() / 1_000) + 600),
      }
      return launch([process.execPath, program, `${index + 1}`], {
        cwd,
        env,
        stdio: ['ignore', 'ignore', 'inherit'],
      })
    }
    const processes = [0, 1, 2].map(start)
    t.teardown(() => Promise.all(processes.map((child) => terminate(child))))

    /** Repeats a request on random processes until one gives a result. */
    const request = async (path: string, key?: string, body?: object) => {
      for (; ; await delay(50)) {
        const post = body && {
          method: 'POST',
          body: JSON.stringify(body),
          headers: { 'idempotency-key': key! },
        }
        const result = await fetch(`http://${random.pick(fronts)}/${path}`, {
          ...post,
          signal: AbortSignal.timeout(5_000),
        })
          .then(async (response) => ({
            status: response.status,
            body: (await response.json()) as Record<string, unknown>,
          }))
          .catch(() => undefined)
        if (result !== undefined && result.status !== 503) return result
      }
    }
    await request('sales')
    const [accepted, refusals] = [new Set<string>(), [] as unknown[]]
    const endMs = performance.now() + 1_000 * seconds
    let [count, kills] = [0, 0]
    const buy = async () => {
      for (; performance.now() < endMs; await delay(200)) {
        const [order, product] = [`order-${count++}`, random.pick(['lamp', 'chair'])]
        if (random.chance(0.3)) await request('deliveries', order, { product, quantity: 3 })
        const { status, body } = await request('orders', order, {
          order,
          product,
          quantity: 2,
          // Only its deadline settles the largest.
          cents: random.pick([500, 500, 20_000, 200_000]),
        })
        if (status === 200) accepted.add(order)
        else refusals.push(body['error'])
      }
    }
    const kill = async () => {
      for (await delay(2_000); performance.now() < endMs; await delay(3_000 + random.upTo(6_000))) {
        const index = random.upTo(3)
        if (++kills % 4 === 0) {
          // Longer than a lease, so that a replaced holder continues.
          processes[index]!.kill('SIGSTOP')
          await delay(14_000)
          processes[index]!.kill('SIGCONT')
        } else {
          await terminate(processes[index]!)
          processes[index] = start(index)
        }
      }
    }
    await Promise.all([kill(), ...Array.from({ length: 6 }, buy)])

    await using client = connectStore(shop, { peers, commandTimeoutMs: 30_000 })
    const ordersIn = async (...types: ('Ordered' | 'Paid' | 'Cancelled')[]) =>
      (await Array.fromAsync(client.events({ types }))).map(({ data }) => data.order)
    await eventually(
      'every order is settled',
      async () => (await ordersIn('Paid', 'Cancelled')).length >= accepted.size,
    )
    const events = await Array.fromAsync(client.events())
    const relayed: number[] = []
    const consumer = new Kafka({ brokers, logLevel: logLevel.NOTHING }).consumer({
      groupId: 'test',
      maxWaitTimeInMs: 100,
    })
    await consumer.subscribe({ topic: 'shop-events', fromBeginning: true })
    await consumer.run({
      eachMessage: async ({ message }) => void relayed.push(Number(message.headers!['offset'])),
    })
    await eventually('Kafka has the last event', () => relayed.includes(events.at(-1)!.offset), {
      timeoutMs: 300_000,
    })
    await consumer.disconnect()

    const [stock, revenue] = [
      { lamp: 0, chair: 0 },
      { lamp: 0, chair: 0 },
    ] as Record<string, number>[]
    const oversold = events.filter(({ type, data }) => {
      if (type === 'Paid') revenue![data.product]! += data.cents
      else stock![data.product]! += type === 'Ordered' ? -data.quantity : data.quantity
      return stock![data.product]! < 0
    })
    t.same([oversold, new Set(refusals)], [[], new Set(['sold-out'])])
    t.same((await ordersIn('Ordered')).toSorted(), [...accepted].toSorted())
    t.same((await ordersIn('Paid', 'Cancelled')).toSorted(), [...accepted].toSorted())
    t.same(
      relayed,
      events.map(({ offset }) => offset),
    )
    t.equal((await request('stock/lamp')).body['state'], stock!['lamp'])
    t.same(
      (await request('sales')).body,
      // On a slow machine, the few orders of a product may all be cancelled.
      ['chair', 'lamp']
        .map((product) => ({ product, cents: revenue![product] }))
        .filter(({ cents }) => cents !== 0),
    )
    t.comment(
      `${kills} kills and pauses, ${accepted.size} orders, ${refusals.length} sold out, ${events.length} events`,
    )
  },
)
