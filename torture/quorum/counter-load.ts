import { randomBytes } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { KeyValueClient } from '@quorate/example-raft-kv/client'
import type { NodeProcess } from '@quorate/example-raft-kv/cluster'
import { eventually, until } from '@quorate/testkit'

const valueBytes = 100_000
const counters = 4

/** Clients that increment and read counters on every node, beside large values that make up the state. */
export class CounterLoad {
  readonly keys: number
  readonly violations: string[] = []
  readonly counts = { increments: 0, reads: 0, 'large writes': 0 }
  readonly #addresses: readonly string[]
  /** The acknowledged value of each counter. Each has one writer. */
  readonly #acknowledged = Array.from({ length: counters }, () => 0)
  #running: Promise<void>[] = []
  #isStopped = false

  constructor(nodes: readonly NodeProcess[], megabytes: number) {
    this.#addresses = nodes.map(({ http }) => http)
    this.keys = (megabytes * 1_000_000) / valueBytes
  }

  start(): void {
    const work = [
      ...this.#acknowledged.map((_, counter) => this.#increment(counter)),
      ...this.#addresses.map((address) => this.#read(address)),
      this.#churn(),
    ]
    this.#running = work.map((each) => each.catch((error: Error) => void this.violations.push(error.message)))
  }

  /** Resolves after some more increments. */
  async advances(): Promise<void> {
    const target = this.counts.increments + 100
    await until(() => this.counts.increments >= target || this.violations.length > 0)
  }

  /** Writes the next `count` large values. */
  async overwrite(count: number): Promise<void> {
    const client = new KeyValueClient({ addresses: this.#addresses })
    for (let left = count; left > 0; left -= 1) {
      const key = `large-${this.counts['large writes'] % this.keys}`
      this.counts['large writes'] += 1
      const value = key + randomBytes(valueBytes * 0.75).toString('base64')
      await until(async () => (await client.put(key, value)).is === 'done')
    }
    client.close()
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await Promise.all(this.#running)
  }

  /** Compares every key on every node. */
  async verify(): Promise<void> {
    const clients = this.#addresses.map((address) => new KeyValueClient({ addresses: [address] }))
    const valuesOf = (key: string): Promise<(string | undefined)[]> =>
      Promise.all(clients.map((client) => valueOf(client, key)))
    for (const [counter, acknowledged] of this.#acknowledged.entries()) {
      const values = await valuesOf(`counter-${counter}`)
      if (values.some((value) => Number(value) !== acknowledged))
        this.violations.push(`counter ${counter} is ${values.join(', ')} after ${acknowledged} increments`)
    }
    for (let index = 0; index < this.keys; index += 1) {
      const values = await valuesOf(`large-${index}`)
      if (new Set(values).size > 1 || values[0]?.startsWith(`large-${index}`) !== true)
        this.violations.push(`large-${index} is missing, or differs among the nodes`)
    }
    for (const client of clients) client.close()
  }

  async #increment(counter: number): Promise<void> {
    const first = counter % this.#addresses.length
    const addresses = [...this.#addresses.slice(first), ...this.#addresses.slice(0, first)]
    const client = new KeyValueClient({ addresses, callTimeoutMs: 120_000 })
    const id = await client.openSession()
    for (let sequence = 1; !this.#isStopped; sequence += 1) {
      const outcome = await client.increment(`counter-${counter}`, { id, sequence })
      if (outcome.is !== 'done' || outcome.value !== String(sequence))
        throw new Error(`increment ${sequence} of counter ${counter} gave ${JSON.stringify(outcome)}`)
      this.#acknowledged[counter] = sequence
      this.counts.increments += 1
    }
    client.close()
  }

  async #read(address: string): Promise<void> {
    const client = new KeyValueClient({ addresses: [address], callTimeoutMs: 100 })
    for (let counter = 0; !this.#isStopped; counter = (counter + 1) % counters) {
      const least = this.#acknowledged[counter]!
      const outcome = await client.get(`counter-${counter}`)
      if (outcome.is !== 'done') continue
      const value = Number(outcome.value ?? 0)
      if (value < least || value > this.#acknowledged[counter]! + 1)
        throw new Error(`${address} read ${value} from counter ${counter} after ${least} increments`)
      this.counts.reads += 1
    }
    client.close()
  }

  /** Makes the nodes take snapshots, so that some kills hit one. */
  async #churn(): Promise<void> {
    while (!this.#isStopped) await Promise.all([this.overwrite(5), delay(500)])
  }
}

async function valueOf(client: KeyValueClient, key: string): Promise<string | undefined> {
  let value: string | undefined
  await eventually(`${key} can be read`, async () => {
    const outcome = await client.get(key)
    if (outcome.is === 'done') value = outcome.value
    return outcome.is === 'done'
  })
  return value
}
