import { sleep } from '@quorate/base'
import { type Broker, type PeerClient, replicationHandlers, type ReplicationOptions } from '@quorate/broker'
import type { Host } from '../cluster/application.ts'
import type { Weather } from './weather.ts'

type Handler = ReturnType<typeof replicationHandlers>[number]
type Format = Handler['api']['versions'][number]['request']
type Codec = Extract<Format, { readonly byteLength: unknown }>

interface Message {
  readonly key: number
  readonly bytes: Uint8Array
}

/** Carries a broker's requests to other brokers, as bytes, over the simulated network. Returns its `connect` option. */
export function peerChannel(
  host: Host,
  broker: () => Broker | undefined,
  weather: Weather,
): ReplicationOptions['connect'] {
  const channel = host.openChannel<Message, Uint8Array | Error>('between brokers')
  const handlers = new Map(replicationHandlers(broker).map((each) => [each.api.key, each]))
  channel.serve(async ({ key, bytes }) => {
    const { api, handler } = handlers.get(key)!
    const { request, response } = codecsOf(api)
    const serve = async (): Promise<Uint8Array | Error> => {
      try {
        return encode(response, await handler(request.read(bytes), undefined as never))
      } catch (error) {
        return error as Error
      }
    }
    const lateMs = api.name === 'coordinator-request' ? weather.lateMs() : undefined
    if (lateMs === undefined) return serve()
    host.clock.setTimer(lateMs, () => void serve())
    return new Error('the connection was reset, and its last request is still to be read')
  })
  return (address) => {
    const to = Number(address.host.replace('node-', ''))
    const send = async (
      api: Handler['api'],
      body: unknown,
      options: { timeoutMs: number },
    ): Promise<unknown> => {
      const { request, response } = codecsOf(api)
      const timeoutMs = Math.min(options.timeoutMs, weather.maxTimeoutMs)
      const message = { key: api.key, bytes: encode(request, body) }
      const answer = weather.isCut(host.node.id, to) || (await channel.request(to, message, { timeoutMs }))
      if (answer instanceof Error) throw answer
      if (answer !== true && !weather.isCut(host.node.id, to)) return response.read(answer)
      await sleep(host.clock, timeoutMs / 4)
      throw new Error('the connection was reset')
    }
    return { request: send as PeerClient['request'], close: async () => undefined }
  }
}

function codecsOf(api: Handler['api']): { readonly request: Codec; readonly response: Codec } {
  return api.versions.at(-1) as { readonly request: Codec; readonly response: Codec }
}

function encode(codec: Codec, body: unknown): Uint8Array {
  const bytes = new Uint8Array(codec.byteLength(body))
  codec.write(body, bytes, 0)
  return bytes
}
