import type { PartitionTurns } from '../security/partition-turns.ts'

/** What a connection keeps between its requests. It is also the key of what other parts keep for the connection. */
export class ConnectionState {
  /** Set once one of its full fetches was throttled. */
  partitionTurns: PartitionTurns | undefined
  #isClosed = false
  #listeners: Set<(connection: ConnectionState) => void> | undefined

  /** A request can still run after its connection has closed. It must then leave nothing behind. */
  get isClosed(): boolean {
    return this.#isClosed
  }

  /** Calls `listener` once when the connection closes, however often it was added. */
  onClose(listener: (connection: ConnectionState) => void): void {
    ;(this.#listeners ??= new Set()).add(listener)
  }

  close(): void {
    this.#isClosed = true
    for (const listener of this.#listeners ?? []) listener(this)
    this.#listeners = undefined
  }
}
