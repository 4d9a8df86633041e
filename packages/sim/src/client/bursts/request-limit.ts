import type { Connection, Transport } from '@quorate/transport'

/** A user's transport whose connections have at most `limit` requests in flight. The others wait in order. */
export function withRequestLimit(transport: Transport, limit: number): Transport {
  if (limit === Infinity) return transport
  const connect: Transport['connect'] = async (...target) => {
    const inner = await transport.connect(...target)
    const waiting: (() => void)[] = []
    let running = 0
    const request: Connection['request'] = async (frame, options) => {
      if (running++ >= limit) await new Promise<void>((resolve) => waiting.push(resolve))
      return inner.request(frame, options).finally(() => {
        running -= 1
        waiting.shift()?.()
      })
    }
    const { remoteAddress, closed } = inner
    const close = (): Promise<void> => inner.close()
    return { remoteAddress, closed, request, close, [Symbol.asyncDispose]: close }
  }
  return { ...transport, connect }
}
