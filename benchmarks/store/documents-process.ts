/** One side of the benchmark "documents". */
import assert from 'node:assert/strict'
import { command, openStore, table } from '@quorate/store'
import { z } from 'zod'
import { inDirectory } from '../report/in-directory.ts'
import { jobCost, type JobCosts } from '../report/job-costs.ts'
import { finish } from '../report/turns.ts'

const item = {
  sku: z.string(),
  name: z.string(),
  quantity: z.int(),
  price: z.number(),
  tags: z.array(z.string()),
}
const orderOf = (line: z.ZodType) => ({ customer: z.string(), items: z.array(line) })
const schemas: Readonly<Record<string, z.ZodType>> = {
  'z.object': z.object(orderOf(z.object(item))),
  'z.unknown': z.unknown(),
  'z.json': z.json(),
  'z.looseObject': z.looseObject(orderOf(z.looseObject(item))),
  'z.object with a z.coerce': z.object(orderOf(z.object({ ...item, price: z.coerce.number() }))),
}
const body = {
  customer: 'customer-1',
  items: Array.from({ length: 100 }, (_, index) => ({
    sku: `sku-${index}`,
    name: `The name of product ${index}`,
    quantity: index,
    price: index + 0.99,
    tags: ['new', 'in-stock'],
  })),
}

const costs: JobCosts = {}
for (const [name, schema] of Object.entries(schemas)) {
  const documents = table(1, { id: z.int(), body: schema }, { key: 'id', writes: 'output' })
  const put = command({ documents }, documents.fields, (tx, row) => tx.documents.set(row))
  await inDirectory(async (path) => {
    await using store = await openStore({ documents, put }, { path })
    let puts = 0
    costs[`put as ${name}`] = await jobCost(150, () => store.execute.put({ id: puts++ % 100, body }))
    assert.deepEqual(store.image.documents.get(0)?.body, body)
  })
}
finish(costs)
