import { addAbortListener } from 'node:events'
import {
  type ConnectionOptions,
  createInbox,
  type Msg,
  RequestError,
  TimeoutError,
} from '@nats-io/transport-node'
import {
  AcceptedConnections,
  AnsweringEnd,
  type MessageLink,
  RequestingEnd,
  type Transport,
  TransportError,
} from '@quorate/transport'
import { type LinkOptions, natsLink } from './nats-link.ts'
import { openSession } from './nats-session.ts'

/** MessageLink puts this header before each frame. */
const headerBytes = 5
const connectTimeoutMs = 5_000

/** Options of {@link openNatsTransport}. The others, such as `tls` and `user`, go to the NATS client. */
export interface NatsTransportOptions extends ConnectionOptions {
  /** The `host:port` of the NATS server. */
  readonly servers: string | string[]
  /** Letters, digits, `_` and `-`, which no other process may use. A transport without a name cannot listen. */
  readonly name?: string
  /** Is told of every outage and server error. @default console.warn */
  readonly warn?: (message: string) => void
}

/** A transport that owns a NATS client. */
export interface NatsTransport extends Transport, AsyncDisposable {
  readonly maxFrameBytes: number
  /** Closes the client, and with it every connection. */
  close(): Promise<void>
}

/**
 * Opens a transport through a NATS server. It listens at the addresses `<name>` and `<name>/<anything>`.
 *
 * Only the owner of a name refuses a connection, as only the host does in TCP. The server's "no responders" is TRANSPORT_UNREACHABLE,
 * because the owner may be running but cut off from the server.
 *
 * @throws TRANSPORT_ADDRESS_INVALID, TRANSPORT_ADDRESS_IN_USE (another process has the name), or the NATS client's error
 */
export async function openNatsTransport({
  warn = console.warn,
  ...options
}: NatsTransportOptions): Promise<NatsTransport> {
  const { name } = options
  if (name !== undefined && nameOf(name) !== name)
    throw invalid(`the name "${name}" must not contain a slash`)
  const session = await openSession(options, warn)
  const { nats } = session
  const maxFrameBytes = nats.info!.max_payload - headerBytes
  const listeners = new Map<string, (inbox: string) => void>()
  const close = (): Promise<void> => nats.close()
  try {
    if (name !== undefined) await claim(name)
  } catch (error) {
    await close()
    throw error
  }

  return {
    maxFrameBytes,

    async listen(address, handler, { maxStrangerFrameBytes } = {}) {
      if (nameOf(address) !== name)
        throw invalid(`only a transport named "${nameOf(address)}" can listen at ${address}`)
      if (listeners.has(address))
        throw new TransportError('TRANSPORT_ADDRESS_IN_USE', `${address} is already in use`)
      const accepted = new AcceptedConnections()
      const accept = (inbox: string): void => {
        const link = openLink({
          remoteAddress: inbox,
          own: `${inbox}.listener`,
          other: `${inbox}.client`,
          maxStrangerFrameBytes,
        })
        const end = new AnsweringEnd(link, handler)
        link.connect(end)
        accepted.add(end)
      }
      listeners.set(address, accept)
      const stop = (): void => {
        if (listeners.get(address) === accept) listeners.delete(address)
      }
      const closeListener = (): Promise<void> => {
        stop()
        return accepted.close()
      }
      return {
        address,
        async drain({ signal } = {}) {
          stop()
          await accepted.drain(signal)
          await closeListener()
        },
        close: closeListener,
        [Symbol.asyncDispose]: closeListener,
      }
    },

    async connect(address, { signal } = {}) {
      const subject = subjectOf(nameOf(address))
      const inbox = createInbox(options.inboxPrefix)
      const reply = await ask(subject, `${inbox} ${address}`, signal).catch((cause: unknown) => {
        signal?.throwIfAborted()
        throw new TransportError('TRANSPORT_UNREACHABLE', `cannot reach ${address} through NATS`, { cause })
      })
      if (reply === 'refused') throw new TransportError('TRANSPORT_REFUSED', `no listener is at ${address}`)
      if (reply !== 'accepted')
        throw new TransportError(
          'TRANSPORT_PROTOCOL',
          `${subject} responds "${reply.slice(0, 100)}" to a connect`,
        )
      const link = openLink({ remoteAddress: address, own: `${inbox}.client`, other: `${inbox}.listener` })
      const end = new RequestingEnd(link, 65_536)
      link.connect(end)
      return end
    },

    close,
    [Symbol.asyncDispose]: close,
  }

  /** Responds to connection requests for the name. The client subscribes again after every reconnect. */
  async function claim(own: string): Promise<void> {
    const isTaken = await ask(subjectOf(own), '').then(
      () => true,
      (error: unknown) => {
        if (error instanceof RequestError && error.isNoResponders()) return false
        // Any subscriber suppresses "no responders", also one that only watches the traffic.
        if (error instanceof TimeoutError) return false
        throw error
      },
    )
    if (isTaken) throw new TransportError('TRANSPORT_ADDRESS_IN_USE', `another process has the name "${own}"`)
    nats.subscribe(subjectOf(own), {
      callback: (error, request) => (error ? warn(error.message) : respond(request)),
    })
    await nats.flush()
  }

  function respond(request: Msg): void {
    const [, inbox, address] = /^([\w.-]{1,200}) (.*)$/s.exec(request.string()) ?? []
    if (inbox === undefined || address === undefined) return void request.respond('malformed')
    const accept = listeners.get(address)
    accept?.(inbox)
    request.respond(accept === undefined ? 'refused' : 'accepted')
  }

  /** A NATS request that also ends when `signal` aborts or the server is lost. */
  async function ask(subject: string, text: string, signal?: AbortSignal): Promise<string> {
    const ended = AbortSignal.any(signal ? [signal, session.lost] : [session.lost])
    ended.throwIfAborted()
    const { promise: aborted, reject } = Promise.withResolvers<never>()
    using _ = addAbortListener(ended, () => reject(ended.reason))
    const reply = await Promise.race([nats.request(subject, text, { timeout: connectTimeoutMs }), aborted])
    return reply.string()
  }

  /** NATS drops messages during an outage, so a link must not outlive the connection to the server. */
  function openLink(ends: Omit<LinkOptions, 'maxFrameBytes'>): MessageLink {
    const { lost } = session
    const link = natsLink(nats, { ...ends, maxFrameBytes })
    const watching = addAbortListener(lost, () => link.fail(lost.reason as Error))
    void link.gone.then(() => watching[Symbol.dispose]())
    return link
  }
}

function nameOf(address: string): string {
  const name = /^[\w-]{1,200}(?=\/|$)/.exec(address)?.[0]
  if (name === undefined) throw invalid(`"${address}" is not <name> or <name>/<anything>`)
  return name
}

function subjectOf(name: string): string {
  return `quorate.${name}`
}

function invalid(message: string): TransportError {
  return new TransportError('TRANSPORT_ADDRESS_INVALID', message)
}
