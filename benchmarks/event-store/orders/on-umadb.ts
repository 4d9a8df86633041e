import { readFileSync } from 'node:fs'
import { promisify } from 'node:util'
import { Client, credentials } from '@grpc/grpc-js'
import { freeAddress } from '@quorate/base/testing'
import { launch, terminate } from '@quorate/testkit'
import protobuf from 'protobufjs'
import { type Append, type Line, type Subject, tagsOf } from './workload.ts'

type Stored = { position: number; event: { data: Buffer } }

/** The fields of UmaDB's gRPC messages that the workload needs. */
const { root } = protobuf.parse(`syntax = "proto3";
  message Fact { string type = 1; repeated string tags = 2; bytes data = 3; string key = 4; }
  message Stored { uint32 position = 1; Fact event = 2; }
  message Filter { repeated string tags = 2; }
  message Filters { repeated Filter anyOf = 1; }
  message Unchanged { Filters query = 1; uint32 after = 2; }
  message Write { repeated Fact events = 1; Unchanged unchanged = 2; }
  message Find { Filters query = 1; }
  message Found { repeated Stored events = 1; }`)

const encoder = (name: string) => (value: object) => Buffer.from(root.lookupType(name).encode(value).finish())
const decodeFound = (bytes: Buffer) =>
  root.lookupType('Found').decode(bytes) as unknown as { events: Stored[] }
const queryOf = (tag: string | undefined) => (tag === undefined ? undefined : { anyOf: [{ tags: [tag] }] })
const microsecondsPerTick = 10_000

/** UmaDB's server, over gRPC. Only the server's CPU time counts, so this needs Linux. */
export async function onUmadb(path: string): Promise<Subject> {
  const address = await freeAddress()
  const server = launch(['umadb', '--listen', address, '--db-path', path], { stdio: 'ignore' })
  const client = new Client(address, credentials.createInsecure(), {
    'grpc.max_receive_message_length': -1,
    'grpc.enable_http_proxy': 0,
  })
  await promisify(client.waitForReady.bind(client))(Date.now() + 30_000)
  const write = (appends: readonly Append[], unchanged?: object): Promise<unknown> =>
    new Promise((resolve, reject) => {
      const events = appends.map(({ line, key, metadata }) => {
        const data = Buffer.from(JSON.stringify({ line, metadata }))
        return { type: 'LineAdded', tags: tagsOf(line), data, key }
      })
      const done = (error: Error | null): void => (error ? reject(error) : resolve(undefined))
      client.makeUnaryRequest('/umadb.v1.DCB/Append', encoder('Write'), String, { events, unchanged }, done)
    })
  return {
    append: (one) => write([one], { query: queryOf(`order:${one.line.order}`), after: one.after }),
    async load(appends) {
      for (let first = 0; first < appends.length; first += 1_000)
        await write(appends.slice(first, first + 1_000))
    },
    async read(tag, onEvent) {
      const pages = client.makeServerStreamRequest('/umadb.v1.DCB/Read', encoder('Find'), decodeFound, {
        query: queryOf(tag),
      })
      for await (const { events } of pages as AsyncIterable<{ events: Stored[] }>)
        for (const { position, event } of events)
          onEvent(position, (JSON.parse(String(event.data)) as { line: Line }).line)
    },
    cpu() {
      const [user = '', system = ''] = readFileSync(`/proc/${server.pid}/stat`, 'utf8')
        .split(' ')
        .slice(13, 15)
      return (Number(user) + Number(system)) * microsecondsPerTick
    },
    async close() {
      client.close()
      await terminate(server)
    },
  }
}
