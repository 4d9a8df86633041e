/** The clients of a burst, in one process. Every operation fails unless each call gets its whole result. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { setImmediate, setTimeout } from 'node:timers/promises'
import { joinFleet } from '@quorate/coordination'
import { connectStore, openStore } from '@quorate/store'
import { readTask, serve } from '@quorate/testkit'
import { definitionOn, upTo } from './definition.ts'
import { type ExampleTransport, transportOption } from './transports.ts'

export interface ClientsTask {
  readonly peers: Readonly<Record<number, string>>
  readonly example: ExampleTransport | undefined
}

export interface Burst {
  readonly kind: 'read' | 'execute' | 'write' | 'events' | 'changes' | 'subscribe'
  readonly calls: number
  readonly bytes: number
  /** @default 1 */
  readonly clients?: number
  /** Each call starts in a tick of its own. */
  readonly isSpread?: boolean
}

const { peers, example } = readTask() as ClientsTask
const transport = await transportOption(example)
const definition = definitionOn('memory')
const connect = () => connectStore(definition, { ...transport, peers, commandTimeoutMs: 60_000 })
const operator = connect()
let members = 0
type Client = typeof operator

async function countOf(items: AsyncIterable<unknown>, enough = Infinity): Promise<number> {
  let count = 0
  for await (const _ of items) if (++count === enough) break
  return count
}

/** Each returns the text of the row or event `id`. The last two wait until it is written. */
const largeCalls: Record<Burst['kind'], (client: Client, id: string) => Promise<string | undefined>> = {
  read: (client, id) => client.read.get({ id }),
  execute: (client, id) => client.execute.get({ id }),
  write: (client, id) => client.execute.touch({ id }),
  events: (client, id) => firstText(client.events({ tags: [id] })),
  subscribe: (client, id) => firstText(client.subscribe({ tags: [id] })),
  async changes(client, id) {
    for await (const { rows } of client.changes({ tables: [{ table: 'blobs', prefix: [id] }] }))
      for (const { after } of rows.blobs) return after?.text
    return undefined
  },
}

async function firstText(events: AsyncIterable<{ readonly data: object }>): Promise<string | undefined> {
  for await (const { data } of events) return Reflect.get(data, 'text')
  return undefined
}

/** What a client does after a restart. Each returns the number of rows or events that it has seen. */
const firstCalls = {
  events: (client: Client) => countOf(client.events({ tags: ['notes'] })),
  subscribe: (client: Client, size: number) => countOf(client.subscribe({ tags: ['notes'], after: 0 }), size),
  'an entity in a command': (client: Client) => client.execute.countNotes({ stream: 'notes' }),
  async 'client.changes'(client: Client) {
    for await (const { rows } of client.changes({ tables: ['items'] })) return [...rows.items].length
    return 0
  },
  async joinFleet(client: Client, size: number) {
    await joinFleet(client, 'workers', {
      id: `member-${members++}`,
      work: async (_, { signal }) => void (await once(signal, 'abort')),
    })
    return size
  },
  async 'an observer joins'() {
    await using observer = await openStore(definition, { peers, commandTimeoutMs: 60_000 })
    await observer.execute.get({ id: '' })
    return observer.image.items.size
  },
}

type FirstCall = keyof typeof firstCalls

const operations = {
  async burst({ kind, calls, bytes, clients = 1, isSpread }: Burst): Promise<void> {
    const id = `${kind} ${calls} ${bytes} ${clients}`
    const all = upTo(clients).map(connect)
    const write = () =>
      Promise.all([operator.execute.put({ id, bytes }), operator.execute.note({ id, bytes, count: 1 })])
    const isPoll = kind === 'changes' || kind === 'subscribe'
    if (!isPoll) await write()
    let turn = Promise.resolve()
    const call = async (index: number) => {
      if (isSpread === true) await (turn = turn.then(() => setImmediate()))
      assert.equal((await largeCalls[kind](all[index % clients]!, id))?.length, bytes)
    }
    await Promise.all([...upTo(calls).map(call), isPoll && setTimeout(2_000).then(write)])
    await Promise.all(all.map((client) => client.close()))
  },

  async small({
    kind,
    calls,
    atOnce,
  }: {
    kind: 'read' | 'execute'
    calls: number
    atOnce: number
  }): Promise<void> {
    for (const _ of upTo(calls / atOnce))
      await Promise.all(upTo(atOnce).map(() => operator[kind].get({ id: '' })))
  },

  async first({ call, callers, size }: { call: FirstCall; callers: number; size: number }): Promise<void> {
    const counts = await Promise.all(upTo(callers).map(() => firstCalls[call](connect(), size)))
    for (const count of counts) assert.equal(count, size)
  },

  /** Resolves when the row -1 arrives. */
  async watch(): Promise<void> {
    for await (const { rows } of operator.changes({ tables: [{ table: 'items', prefix: [-1] }] }))
      if ([...rows.items].length > 0) return
  },
}

export type ClientsOperations = typeof operations
serve(operations)
