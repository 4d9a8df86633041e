import { type ConnectionOptions, connect, type NatsConnection } from '@nats-io/transport-node'

/** A client that reconnects to its server for as long as it is open. */
export interface NatsSession {
  readonly nats: NatsConnection
  /** Aborts when the current connection to the server is lost, and with it any number of messages. Each reconnect has a new one. */
  readonly lost: AbortSignal
}

/** Connects to the server. `warn` is told of every outage and server error. @throws the client's error if the first attempt fails */
export async function openSession(
  options: ConnectionOptions,
  warn: (message: string) => void,
): Promise<NatsSession> {
  // By default, the client gives up after ten attempts, and takes minutes to notice a silent server.
  const nats = await connect({
    maxReconnectAttempts: -1,
    reconnectTimeWait: 250,
    pingInterval: 5_000,
    // An explicit `undefined` would replace these defaults, and also the client's own.
    ...Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)),
  })
  const maxPayload = nats.info!.max_payload
  let current = new AbortController()
  void watch()
  return {
    nats,
    get lost() {
      return current.signal
    },
  }

  async function watch(): Promise<void> {
    for await (const status of nats.status()) {
      if (status.type === 'reconnect') {
        current = new AbortController()
        if (nats.info?.max_payload !== maxPayload)
          warn(`the NATS server's max_payload is no longer ${maxPayload}; restart this process`)
      }
      if (status.type === 'error') warn(`the NATS server reports: ${status.error.message}`)
      if (status.type === 'disconnect') {
        current.abort(new Error(`the connection to the NATS server at ${status.server} was lost`))
        warn(`lost the NATS server at ${status.server}; reconnecting`)
      }
    }
    current.abort(new Error('the NATS client is closed'))
    const error = await nats.closed()
    if (error) warn(`the NATS client has closed and will not reconnect: ${error.message}`)
  }
}
