import type { NatsConnection } from '@nats-io/transport-node'
import { MessageLink, type MessageLinkLimits } from '@quorate/transport'

/** A frame has a header of five bytes, so it is never mistaken for one of these two messages. */
const probe = new Uint8Array(0)
const goodbye = new Uint8Array(1)
const noResponders = 503
const probeIntervalMs = 1_000
const flushBytes = 1024 * 1024
const flushDelayMs = 10

/** One end of a connection. */
export interface LinkOptions extends MessageLinkLimits {
  readonly remoteAddress: string
  /** The subject on which this end receives. */
  readonly own: string
  /** The subject on which the other end receives. */
  readonly other: string
}

/**
 * Carries frames over a pair of subjects.
 *
 * NATS has no connections between its clients. So every message names `own` as its reply subject, where the server reports "no
 * responders" once the other end is gone. An idle link sends probes to find that out.
 */
export function natsLink(nats: NatsConnection, options: LinkOptions): MessageLink {
  const { remoteAddress, own, other } = options
  let queuedBytes = 0
  let unflushedBytes = 0
  let flushing: NodeJS.Timeout | undefined
  const link = new MessageLink({ remoteAddress, send, queuedBytes: () => queuedBytes, end }, options)
  const probing = setInterval(() => send(probe), probeIntervalMs)
  const subscription = nats.subscribe(own, {
    callback(error, message) {
      if (error !== null) link.fail(error)
      else if (message.headers?.code === noResponders || message.data.length === goodbye.length) release()
      else if (message.data.length !== probe.length) link.arrived(message.data)
    },
  })
  return link

  function send(message: Uint8Array): void {
    // The link is about to fail, and with it the request.
    if (nats.isClosed()) return
    nats.publish(other, message, { reply: own })
    queuedBytes += message.length
    unflushedBytes += message.length
    if (unflushedBytes >= flushBytes) flush()
    else if (unflushedBytes > 0) flushing ??= setTimeout(flush, flushDelayMs)
  }

  /** The client's buffer has no limit. A round trip shows what has left it, so that MessageLink can hold large results back. */
  function flush(): void {
    clearTimeout(flushing)
    flushing = undefined
    const bytes = unflushedBytes
    unflushedBytes = 0
    nats.flush().then(
      () => (queuedBytes -= bytes),
      (error: Error) => link.fail(error),
    )
  }

  function end(): void {
    if (!nats.isClosed()) nats.publish(other, goodbye)
    release()
  }

  function release(): void {
    clearInterval(probing)
    clearTimeout(flushing)
    subscription.unsubscribe()
    link.closed()
  }
}
