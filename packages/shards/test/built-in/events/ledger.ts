// For tests in virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { refuse } from '@quorate/store'
import type { Test } from 'tap'
import { z } from 'zod'
import { shardOf } from '../../../src/built-in/definition.ts'
import { defineShards, shardCommand, shardEvent, type ShardEventOf } from '../../../src/index.ts'
import type { ClusterOptions } from '../../support/cluster.ts'
import { commands, counts, queries, Service, texts } from '../service.ts'

export const Paid = shardEvent('Paid', z.object({ cents: z.int() }))
export const Noted = shardEvent('Noted', z.string())

export const ledgerIn = (shards = 1, keepEventsMs = Infinity) =>
  defineShards({
    name: 'marks',
    shards,
    commands: {
      ...commands,
      pay: shardCommand({ counts, Paid }, { cents: z.array(z.number()) }, (tx, input, { key }) => {
        for (const cents of input.cents) tx.Paid({ cents })
        const sum = input.cents.reduce((all, cents) => all + cents, tx.counts.get(key) ?? 0)
        if (sum < 0) return refuse('overdrawn')
        tx.counts.set(key, sum)
        return sum
      }),
      note: shardCommand(
        { Noted },
        { length: z.int(), times: z.int().default(1) },
        (tx, { length, times }) => {
          for (let count = 0; count < times; count++) tx.Noted('x'.repeat(length))
        },
      ),
      purge: shardCommand({ texts, Noted }, { note: z.string() }, (tx, { note }, { key }) => {
        tx.texts.delete(key)
        tx.Noted(note)
      }),
    },
    queries,
    events: { Paid, Noted },
    keepEventsMs,
  })

export async function openLedger(t: Test, shards = 1, keepEventsMs = Infinity, options: ClusterOptions = {}) {
  const ledger = ledgerIn(shards, keepEventsMs)
  const service = await Service.of(t, ledger, options)
  const client = service.typed(ledger)
  const pay = (key: string, ...cents: number[]) => client.execute.pay(key, { cents })
  return { ledger, service, client, pay }
}

export function keyIn(shard: number, shards: number) {
  for (let index = 0; ; index++) if (shardOf(`k${index}`, shards) === shard) return `k${index}`
}

/** Consumes a subscription in the background. `outcome` is the code of its error, once it has ended. */
export function collect<Event extends ShardEventOf>(events: AsyncIterable<Event>) {
  const seen = { events: [] as Event[], outcome: 'running', message: '' }
  void (async () => {
    for await (const event of events) seen.events.push(event)
  })().then(
    () => (seen.outcome = 'ended'),
    ({ code, message }) => Object.assign(seen, { outcome: code, message }),
  )
  return seen
}

/** What a subscription yields within two seconds, as its data, and then the code of its error. */
export async function drain(events: AsyncIterableIterator<ShardEventOf>) {
  const seen = collect(events)
  await sleep(2_000)
  const all = [...seen.events.map(({ data }) => data), ...(seen.outcome === 'running' ? [] : [seen.outcome])]
  await events.return!()
  return all
}

export const paid = (...all: number[]) => all.map((cents) => ({ cents }))
