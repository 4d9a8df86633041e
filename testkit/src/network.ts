import { Direction } from './direction.ts'
import { FaultProxy } from './proxy.ts'

/** A listener of a node on 127.0.0.1. */
export interface Place {
  readonly id: number
  readonly port: number
}

/** Nodes on one machine that reach each other through proxies, so that any direction between two of them can be cut. */
export class Network {
  readonly #directions = new Map<string, Direction>()
  /** By the node that they lead to. */
  readonly #proxies = new Map<number, FaultProxy[]>()
  readonly #places = new Map<string, string>()

  /** Adds a proxy from `from` to `to` on `port`. It refuses connections until `to` is up. @returns its address */
  connect(from: number, to: Place, port: number): string {
    const target = { host: '127.0.0.1', port: to.port }
    const proxy = new FaultProxy(target, port, this.#direction(from, to.id), this.#direction(to.id, from))
    this.#proxies.getOrInsert(to.id, []).push(proxy)
    const address = `127.0.0.1:${port}`
    this.#places.set(address, `127.0.0.1:${to.port}`)
    return address
  }

  /** The real address behind a proxy's address. */
  placeOf(address: string): string {
    return this.#places.get(address) ?? address
  }

  /** Accepts connections to a node. */
  async up(id: number): Promise<void> {
    await Promise.all((this.#proxies.get(id) ?? []).map((proxy) => proxy.listen()))
  }

  /** Refuses connections to a node. */
  down(id: number): void {
    for (const proxy of this.#proxies.get(id) ?? []) proxy.refuse()
  }

  /** Holds all bytes from any of `from` to any of `to`. @returns a function that undoes the cut */
  cut(from: readonly number[], to: readonly number[]): () => void {
    const heals = from.flatMap((one) => to.map((other) => this.#direction(one, other).cut()))
    return () => {
      for (const heal of heals) heal()
    }
  }

  close(): void {
    for (const proxy of [...this.#proxies.values()].flat()) proxy.close()
  }

  #direction(from: number, to: number): Direction {
    const name = `${from} to ${to}`
    return this.#directions.getOrInsertComputed(name, () => new Direction())
  }
}
