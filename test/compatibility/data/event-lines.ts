import assert from 'node:assert/strict'
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { command, event, exportEvents, importEvents, openStore, scope } from '@quorate/store'
import { z } from 'zod'
import type { Fixture } from './fixture.ts'
import { observed, onDay } from './observed.ts'

const Noted = event(
  1,
  {
    topic: z.string(),
    value: z.unknown(),
    set: z.set(z.string()),
    map: z.map(z.int(), z.string()),
    buffer: z.instanceof(Buffer),
  },
  { tags: ({ topic }) => [`topic:${topic}`], tagsVersion: 1 },
)
const notes = scope(2, { Noted, note: command({ Noted }, Noted.fields, (tx, input) => tx.Noted(input)) })

/** With `typed`, one value for each spelling that a line has. */
const values = {
  plain: { text: 'größer 😀\n', list: [1.5, null, true] },
  date: new Date(500_000_000_000),
  bigint: 2n ** 60n,
  bytes: Uint8Array.of(0, 255),
  number: [Infinity, 2 ** 60],
  undefined: [undefined],
  object: { $date: 'not a date' },
}
const typed = { set: new Set(['a']), map: new Map([[1, 'one']]), buffer: Buffer.of(1, 254) }

const open = (path: string, day: number, options = {}) =>
  openStore({ notes }, { path, ...onDay(day), ...options })
const linesOf = (file: string) => readFileSync(file, 'utf8').trimEnd().split('\n')

/** An export, and a store that has imported it and so has a row that counts the lines. */
export const eventLines: Fixture = {
  async write(path) {
    const file = join(path, 'events.jsonl')
    {
      await using source = await open(join(path, 'source'), 0)
      for (const [topic, value] of Object.entries(values))
        await source.execute.notes.note(
          { topic, value, ...typed },
          topic === 'plain' ? { metadata: { by: 'ann' } } : {},
        )
      await exportEvents(source, file)
    }
    rmSync(join(path, 'source'), { recursive: true })
    await using imported = await open(join(path, 'imported'), 1)
    await importEvents(imported, file)
  },
  async read(path) {
    const [file, again] = [join(path, 'events.jsonl'), join(path, 'again.jsonl')]
    async function read(name: string) {
      using seen = observed()
      await using store = await open(join(path, name), 2, seen.options)
      const counts = await importEvents(store, file)
      const events = await Array.fromAsync(store.events(), ({ timeMs, type, data, tags, metadata }) => ({
        timeMs,
        type,
        data,
        tags,
        metadata,
      }))
      if (name === 'empty') await exportEvents(store, again)
      await store.execute.notes.note({ topic: 'new', value: 1, ...typed })
      return { counts, events }
    }
    const [empty, imported] = await Promise.all([read('empty'), read('imported')])
    assert.deepEqual(imported.events, empty.events)
    // Other programs read exports, so a line keeps its keys. Imported events get new offsets.
    const exported = linesOf(again).map((line) => JSON.parse(line))
    for (const [index, line] of linesOf(file).entries())
      for (const [key, value] of Object.entries(JSON.parse(line)))
        assert.deepEqual(exported[index][key], key === 'offset' ? Number(exported[index].offset) : value)
    return { ...empty, repeated: imported.counts }
  },
}
