import { defineApi, handle } from '@quorate/transport'
import { z } from 'zod'

/** Who may ask at the listener that asks who is there. */
export const user = { user: 'alice', password: 'wonderland', mechanism: 'SCRAM-SHA-256' } as const

/** What the well-behaved client asks for. */
export const echoApi = defineApi({
  key: 9_001,
  name: 'Echo',
  versions: [{ request: z.object({ text: z.string() }), response: z.object({ text: z.string() }) }],
})

/** A request for `{ text }` of `bytes` characters, as it goes over the wire: `[key, version, { text }]`. */
export function encodeEcho(bytes: number): Buffer {
  const header = Buffer.from([0x93, 0xcd, 0, 0, 0, 0x81, 0xa4, ...Buffer.from('text'), 0xdb, 0, 0, 0, 0])
  header.writeUInt16BE(echoApi.key, 2)
  header.writeUInt32BE(bytes, header.length - 4)
  return Buffer.concat([header, Buffer.alloc(bytes, 'x')])
}

export const echo = handle(echoApi, (request) => request)

/** What the server says of itself. */
export interface ServerReport {
  /** The listener without authentication. */
  readonly open: string
  /** Where only {@link user} is. */
  readonly closed: string
  readonly usedBytes: number
  readonly residentBytes: number
}
