/** One step of transfer.ts. It prints lines of JSON. */
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { command, event, exportEvents, importEvents, openStore, type Store } from '@quorate/store'
import { z } from 'zod'

const [step, directory, count] = process.argv.slice(2) as [string, string, string]
const file = join(directory, 'events.jsonl')
const callers = 500

const fields = {
  id: z.int(),
  text: z.string(),
  due: z.date(),
  cents: z.bigint(),
  note: z.string().optional(),
}
const options = {
  tags: ({ id }: { readonly id: number }) => [`order:${id >> 2}`, `user:${id % 10_007}`],
  tagsVersion: 1,
}
const [Placed, Paid] = [event(1, fields, options), event(2, fields, options)]
const write = command({ Placed, Paid }, { id: z.int() }, (tx, { id }) => {
  const data = { id, text: `"größe"\n\u2028🙂 ${id}`, due: new Date(id * 1e6), cents: BigInt(id) ** 4n }
  if (id % 2 === 0) tx.Placed(data)
  else tx.Paid({ ...data, note: 'x'.repeat(id % 100) })
})
const shop = { Placed, Paid, write }

const open = (name: string): Promise<Store<typeof shop>> =>
  openStore(shop, { path: join(directory, name), history: 'permanent', commandTimeoutMs: 60_000 })
const print = (line: object): void => void process.stdout.write(`${JSON.stringify(line)}\n`)

await using store = await open(step === 'import' ? 'target' : 'source')
if (step === 'write') {
  let next = 0
  const call = async (): Promise<void> => {
    for (let id; (id = next++) < Number(count);)
      await store.execute.write({ id }, { metadata: { request: id } })
  }
  await Promise.all(Array.from({ length: callers }, call))
} else if (step === 'export') print(await exportEvents(store, file))
else if (step === 'import') {
  const progress = setInterval(() => print({ offset: store.offset }), 50)
  print(await importEvents(store, file).finally(() => clearInterval(progress)))
} else {
  await using target = await open('target')
  const [copies, different] = [target.events()[Symbol.asyncIterator](), [] as string[]]
  let compared = 0
  for await (const original of store.events()) {
    const { value: copy } = await copies.next()
    compared += 1
    if (different.length < 20 && !isDeepStrictEqual({ ...copy, offset: original.offset }, original))
      different.push(`the event at offset ${original.offset} differs from its copy`)
  }
  if ((await copies.next()).done !== true) different.push('the target has more events')
  print({ compared, different })
}
