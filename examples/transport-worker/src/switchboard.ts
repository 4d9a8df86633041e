import { MessageChannel, type MessagePort } from 'node:worker_threads'

/** A thread's request to the switchboard. The response arrives on `port`. */
export type Call =
  | { readonly type: 'listen' | 'connect'; readonly address: string; readonly port: MessagePort }
  | { readonly type: 'leave'; readonly address: string }

/** The first message through `port`. */
export type Reply = 'ready' | 'in use' | 'refused'

/** Tracks which thread listens at each address, and connects clients to listeners. */
export class Switchboard {
  /** The lines of the listeners, by address. */
  readonly #listeners = new Map<string, MessagePort>()

  /** Creates a line, for `workerTransport` in this thread or to pass to another thread in `transferList`. */
  plug(): MessagePort {
    const { port1: line, port2: far } = new MessageChannel()
    line.on('message', (call: Call) => this.#answer(call, line))
    line.on('close', () => {
      for (const [address, listener] of this.#listeners)
        if (listener === line) this.#listeners.delete(address)
    })
    // An open line must not keep the thread alive.
    line.unref()
    return far
  }

  #answer(call: Call, line: MessagePort): void {
    const listener = this.#listeners.get(call.address)
    if (call.type === 'leave') {
      if (listener === line) this.#listeners.delete(call.address)
    } else if (call.type === 'listen') {
      if (listener === undefined) this.#listeners.set(call.address, line)
      reply(call.port, listener === undefined ? 'ready' : 'in use')
    } else if (listener === undefined) reply(call.port, 'refused')
    else listener.postMessage(call, [call.port])
  }
}

function reply(port: MessagePort, reply: Reply): void {
  port.postMessage(reply)
  port.close()
}
