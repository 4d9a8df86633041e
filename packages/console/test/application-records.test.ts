// Virtual time.
import { controller } from '@quorate/controller'
import { command, openStore, table } from '@quorate/store'
import t from 'tap'
import { z } from 'zod'
import { prepare } from '../src/views/prepare.ts'
import type { Sources } from '../src/views/view.ts'

t.test("the log shows only the type of an application's record, and a comparison is refused", async (t) => {
  const keys = table(200, { secret: z.string() }, { key: 'secret' })
  const add = command({ keys }, keys.fields, (tx, row) => tx.keys.set(row))
  await using store = await openStore({ ...controller, keys, add }, { path: t.testdir() })
  await store.execute.add({ secret: 'hidden' })
  const sources = {
    store,
    images: { logStart: async () => 0, firstImage: async () => 0 },
  } as unknown as Sources
  const read = async (url: string) =>
    prepare(url, { principal: undefined, host: '', allows: () => true }, sources).read()
  t.match(JSON.stringify(await read('/api/log')), '"type":"keys","fields":[]')
  await t.rejects(read('/api/diff?from=0&to=1'), /also has an application's records/)
})
