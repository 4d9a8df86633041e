import assert from 'node:assert/strict'
import { command, event, openStore, type Store } from '@quorate/store'
import { until } from '@quorate/testkit'
import { z } from 'zod'
import type { Fixture } from './fixture.ts'
import { observed, onDay } from './observed.ts'

const Mailed = event(1, { user: z.string(), text: z.string() })
const Placed = event(2, { hours: z.int() })
const definition = {
  Mailed,
  Placed,
  mail: command({ Mailed }, Mailed.fields, (tx, input) => tx.Mailed(input)),
  place: command({ Placed }, { all: z.array(z.int()) }, (tx, { all }) => {
    for (const hours of all) tx.Placed({ hours })
  }),
}

type Orders = Store<typeof definition>

const mails = { types: ['Mailed'] } as const
const orders = { types: ['Placed'] } as const
const both = { types: ['Mailed', 'Placed'] } as const
const byUser = ({ data }: { data: { user: string } }) => data.user
const soon = { timeoutMs: 30_000 }

function failSome({ data }: { data: { text: string } }) {
  if (data.text === 'fails') throw Object.assign(new Error('the handler fails'), { code: 'MAIL_REJECTED' })
}

async function infoOf(store: Orders, name: string) {
  return (await store.consumers.list()).find((info) => info.name === name)
}

async function listed(store: Orders) {
  return (await store.consumers.list()).map(({ name, state, position, pending, parked, query, failure }) => ({
    name,
    state,
    position,
    pending,
    parked,
    query,
    failure: failure && { offset: failure.offset, timeMs: failure.timeMs, code: failure.code },
  }))
}

/** Two events of ann wait for her parked one. */
async function writeKeys(store: Orders) {
  const options = { key: byUser, onFailure: 'park', retries: 0 } as const
  await using _ = await store.consume('keys', mails, failSome, options)
  await until(async () => {
    const info = await infoOf(store, 'keys')
    return info?.parked.length === 1 && info.pending === 2
  }, soon)
}

async function readKeys(store: Orders) {
  const handled: string[] = []
  await store.consumers.replay('keys')
  await using _ = await store.consume('keys', mails, ({ data }) => handled.push(data.text), { key: byUser })
  await until(() => handled.length >= 3, soon)
  return handled
}

/** The pending events fill two rows. */
async function writeDeadlines(store: Orders) {
  await using _ = await store.consume('deadlines', orders, () => assert.fail('no event is due'), {
    dueAt: ({ timeMs, data }) => timeMs + data.hours * 3_600_000,
  })
  await until(async () => (await infoOf(store, 'deadlines'))?.pending === 100, soon)
}

/** Every event is due by this `dueAt`, so only the stored deadlines hold back those after the first day. */
async function readDeadlines(store: Orders) {
  const handled: number[] = []
  await using _ = await store.consume('deadlines', orders, ({ data }) => handled.push(data.hours), {
    dueAt: () => 0,
  })
  await store.execute.place({ all: [0] })
  await until(async () => handled.includes(0) && (await infoOf(store, 'deadlines'))?.pending === 97, soon)
  return handled.filter((hours) => hours !== 0)
}

async function writePause(store: Orders) {
  await using _ = await store.consume('paused', mails, failSome, { onFailure: 'pause', retries: 0 })
  await until(async () => (await infoOf(store, 'paused'))?.state === 'paused', soon)
}

/** `skip` finds the failed event in the recorded failure. */
async function readPause(store: Orders) {
  const handled: string[] = []
  const { position } = (await infoOf(store, 'paused'))!
  const skipped = await store.consumers.skip('paused', { position })
  await store.consumers.resume('paused')
  await using _ = await store.consume('paused', mails, ({ data }) => handled.push(data.text))
  await store.consumers.reached('paused', store.offset)
  return { skipped, handled }
}

/** Runs the consumer `queries` to the end of the history. @returns the offsets that it has handled */
async function follow(store: Orders, query: typeof both | typeof orders) {
  const handled: number[] = []
  await using _ = await store.consume('queries', query, ({ offset }) => handled.push(offset))
  await store.consumers.reached('queries', store.offset)
  return handled
}

/**
 * Consumers with a key, with deadlines and with a pause, and one whose earlier query has yet to catch up. The snapshot has the rows
 * of the first two, and the log those of the others.
 */
export const consumerOptions: Fixture = {
  async write(path) {
    using seen = observed(
      'STORE_EVENT_PARKED',
      'STORE_CONSUMER_FAILED',
      'STORE_CONSUMER_STALLED',
      'STORE_CONSUMER_QUERY_CHANGED',
    )
    await using store = await openStore(definition, { path, ...onDay(0), ...seen.options })
    await follow(store, both)
    for (const text of ['first', 'fails', 'second', 'third']) {
      await store.execute.mail({ user: 'ann', text })
      await store.execute.mail({ user: 'bob', text: `bob after ${text}` })
    }
    await store.execute.place({ all: [9, 3, ...Array.from({ length: 97 }, (_, n) => 30 + n), 6] })
    await Promise.all([writeKeys(store), writeDeadlines(store)])
    await store.snapshot()
    await Promise.all([writePause(store), follow(store, orders)])
  },
  async read(path) {
    // From release 0.7 on, the row says that a failure has caused the pause, which is then a problem.
    using seen = observed('STORE_CONSUMER_QUERY_CHANGED', 'STORE_CONSUMER_STALLED')
    await using store = await openStore(definition, { path, ...onDay(1), ...seen.options })
    const list = await listed(store)
    const caughtUp = await follow(store, both)
    const [keys, deadlines, paused] = await Promise.all([
      readKeys(store),
      readDeadlines(store),
      readPause(store),
    ])
    return { list, caughtUp, keys, deadlines, paused }
  },
}
