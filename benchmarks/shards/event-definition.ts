import { defineShards, shardCommand, shardEvent, shardTable } from '@quorate/shards'
import { z } from 'zod'

const texts = shardTable('texts', z.string())
const Noted = shardEvent('Noted', z.object({ note: z.string() }))
const fields = { text: z.string().optional(), note: z.string(), count: z.int() }
/** It sets a row if it has a text, and emits `count` events. */
const put = shardCommand({ texts, Noted }, fields, (tx, { text, note, count }, { key }) => {
  if (text !== undefined) tx.texts.set(key, text)
  for (let index = 0; index < count; index++) tx.Noted({ note })
})

/** It has the topic of `valuesIn`. */
export const notesIn = (shards: number) =>
  defineShards({ name: 'values', shards, commands: { put }, events: { Noted }, keepEventsMs: 86_400_000 })
