import { addUnit, fleet, placeStably } from '@quorate/coordination'
import { command, table } from '@quorate/store'
import { z } from 'zod'

const shards = table(1, { id: z.string(), createdAt: z.number() }, { key: 'id' })
const workers = fleet(2, { url: z.string() }, { sessionTimeoutMs: 4_000 })

const createShard = command({ shards, workers }, { id: z.string().regex(/^\w{1,64}$/) }, (tx, { id }, at) => {
  if (tx.shards.get(id) === undefined) tx.shards.set({ id, createdAt: at.now })
  addUnit(tx.workers, id)
})
const place = workers.onChange({ workers }, (tx, _change, at) => placeStably(tx.workers, at))

export const plane = { shards, workers, createShard, place }
