import type { Transport } from '@quorate/transport'

/** The transport of a node whose image can be made to lag, while its commands still get their results. */
export interface LaggingTransport extends Transport {
  /** Holds back the responses to Raft's fetches. The node keeps its leader until `fetchTimeoutMs`. */
  lag(): void
  catchUp(): void
}

/** How a fetch begins: an array of three, and the API key 1 in four bytes. */
const fetchHeader = Buffer.from([0x93, 0xce, 0, 0, 0, 1])

export function laggingTransport(transport: Transport): LaggingTransport {
  let held: PromiseWithResolvers<void> | undefined
  return {
    maxFrameBytes: transport.maxFrameBytes,
    listen: (...args) => transport.listen(...args),
    async connect(...args) {
      const connection = await transport.connect(...args)
      const request = connection.request.bind(connection)
      connection.request = async (frame, options) => {
        const isFetch = Buffer.concat([frame].flat(), fetchHeader.length).equals(fetchHeader)
        const response = await request(frame, options)
        if (isFetch) await held?.promise
        return response
      }
      return connection
    },
    lag() {
      held ??= Promise.withResolvers()
    },
    catchUp() {
      held?.resolve()
      held = undefined
    },
  }
}
