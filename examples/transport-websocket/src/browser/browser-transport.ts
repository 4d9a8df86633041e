import { MessageLink, RequestingEnd, type Transport, TransportError } from '@quorate/transport'

declare const location: { readonly protocol: string }

/** The same transport on a browser's WebSocket. It can connect, but not listen. A page on HTTPS connects with TLS. */
export const browserTransport = (token: string): Transport => ({
  listen: () => Promise.reject(new TransportError('TRANSPORT_ADDRESS_INVALID', 'a browser cannot listen')),

  async connect(address, { signal } = {}) {
    signal?.throwIfAborted()
    const socket = new WebSocket(`${location.protocol === 'https:' ? 'wss' : 'ws'}://${address}`, token)
    socket.binaryType = 'arraybuffer'
    const end = (): void => socket.close()
    const link = new MessageLink(
      {
        remoteAddress: address,
        send: (message) => socket.send(message),
        queuedBytes: () => socket.bufferedAmount,
        end,
      },
      { maxFrameBytes: 16 * 1024 * 1024 },
    )
    const connection = new RequestingEnd(link, 65_536)
    link.connect(connection)
    socket.addEventListener('message', ({ data }) => link.arrived(new Uint8Array(data as ArrayBuffer)))
    socket.addEventListener('close', () => link.closed())
    signal?.addEventListener('abort', end)
    await Promise.race([link.gone, new Promise((resolve) => socket.addEventListener('open', resolve))])
    signal?.removeEventListener('abort', end)
    signal?.throwIfAborted()
    // A browser does not say whether the connection was refused.
    if (link.ended) throw new TransportError('TRANSPORT_UNREACHABLE', `cannot connect to ${address}`)
    return connection
  },
})
