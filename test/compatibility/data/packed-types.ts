import assert from 'node:assert/strict'
import { silentLogger } from '@quorate/base'
import { command, event, openStore, table } from '@quorate/store'
import { z } from 'zod'
import type { Fixture } from './fixture.ts'
import { observed, onDay } from './observed.ts'

/** A table and an event with a recursive union, whose options have a `text` of the given type. */
function pagesWith(text: z.ZodType) {
  const option = (kind: string) =>
    z.object({ kind: z.literal(kind), text, children: z.array(z.lazy(() => block)) })
  const block: z.ZodType = z.discriminatedUnion('kind', [option('list'), option('quote'), option('title')])
  const fields = { id: z.string(), block }
  const pages = table(1, fields, { key: 'id' })
  const edited = event(2, fields)
  const edit = command({ pages, edited }, fields, (tx, page) => {
    tx.pages.set(page)
    tx.edited(page)
  })
  return { pages, edited, edit }
}

/** Opens the store with that type, and writes the page `id`. @returns what it held before */
async function deploy(path: string, type: z.ZodType, id: string, text: unknown): Promise<unknown> {
  using seen = observed()
  await using store = await openStore(pagesWith(type), { path, ...onDay(0), ...seen.options })
  const events = await Array.fromAsync(store.events({}), ({ data }) => data)
  const rows = [...store.image.pages]
  const children = [{ kind: 'quote', text, children: [] }]
  await store.execute.edit({ id, block: { kind: 'list', text, children } })
  return { rows, events }
}

/** The recorded types of two deployments. The second has widened a type, and an event has used that. */
export const packedTypes: Fixture = {
  async write(path) {
    await deploy(path, z.string(), 'first', 'größer 😀')
    await deploy(path, z.string().nullable(), 'second', null)
    await deploy(path, z.string().nullable(), 'second', 'text')
  },
  async read(path) {
    // That event contradicts the first type, so its rollback is refused too.
    for (const type of [z.number(), z.string()])
      await assert.rejects(openStore(pagesWith(type), { path, ...onDay(0), logger: silentLogger }), {
        code: 'STORE_DEFINITION_CHANGED',
      })
    await deploy(path, z.string().nullable(), 'rolled back', 'text')
    return deploy(path, z.string().nullable(), 'new', null)
  },
}
