import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import {
  type Decoded,
  decodeResponse,
  type Encodable,
  encodeRequest,
  type KafkaApi,
} from '@quorate/kafka-protocol/codec'

/** A request with its size prefix. */
export function frameOf<Api extends KafkaApi>(
  api: Api,
  version: number,
  body: Encodable<Api['request']>,
): Buffer {
  const frame = encodeRequest(api, { version, correlationId: 0, clientId: 'overload' }, body)
  const size = Buffer.alloc(4)
  size.writeInt32BE(frame.length)
  return Buffer.concat([size, frame])
}

/** A Kafka connection without retries, so that no error of the broker goes unnoticed. It reads only when it is asked to. */
export class Connection implements Disposable {
  readonly socket: Socket
  /** Resolves when the connection has closed. */
  readonly closed: Promise<void>
  /** The speed at which responses are read. */
  bytesPerMs = Infinity
  #chunks: AsyncIterator<Buffer> | undefined

  private constructor(socket: Socket) {
    this.socket = socket
    this.closed = new Promise((resolve) => void socket.once('close', () => resolve()))
    // A reset is followed by 'close'.
    socket.on('error', () => undefined)
  }

  static async open(address: string): Promise<Connection> {
    const socket = connect({ host: '127.0.0.1', port: Number(address.split(':')[1]), noDelay: true })
    await once(socket, 'connect')
    return new Connection(socket)
  }

  /** Resolves when the operating system has all pieces. */
  write(...pieces: readonly Uint8Array[]): Promise<unknown> {
    return Promise.all(
      pieces.map((piece) => new Promise((resolve) => void this.socket.write(piece, resolve))),
    )
  }

  /** Reads the one response that is outstanding. @throws Error if the connection closes */
  async read<Api extends KafkaApi>(api: Api, version: number): Promise<Decoded<Api['response']>> {
    this.#chunks ??= this.socket[Symbol.asyncIterator]() as AsyncIterator<Buffer>
    const chunks: Buffer[] = []
    for (let [bytes, size, owedMs] = [0, Infinity, 0]; bytes < size;) {
      const { done, value } = (await this.#chunks.next()) as IteratorResult<Buffer, undefined>
      if (done) throw new Error('the broker closed the connection')
      chunks.push(value)
      bytes += value.length
      if (size === Infinity && bytes >= 4) size = 4 + Buffer.concat(chunks, 4).readInt32BE()
      owedMs += value.length / this.bytesPerMs
      if (owedMs >= 10) owedMs = await sleep(owedMs, 0)
    }
    return decodeResponse(api, version, Buffer.concat(chunks).subarray(4)).response
  }

  request<Api extends KafkaApi>(
    api: Api,
    version: number,
    body: Encodable<Api['request']>,
  ): Promise<Decoded<Api['response']>> {
    this.socket.write(frameOf(api, version, body))
    return this.read(api, version)
  }

  [Symbol.dispose](): void {
    this.socket.destroy()
  }
}
