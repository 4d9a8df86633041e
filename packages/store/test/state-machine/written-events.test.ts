import t from 'tap'
import { z } from 'zod'
import { command, event, refuse, value } from '../../src/index.ts'
import { ByteWriter } from '../../src/schema/bytes/byte-writer.ts'
import { engineOf } from '../../src/state-machine/engine.ts'

t.test(
  'tags gets each event that a command keeps once, as a frozen copy that changes has not seen',
  async (t) => {
    const seen: string[] = []
    const tags = (data: { readonly name: string }): string[] => {
      seen.push(Object.isFrozen(data) ? data.name : 'not frozen')
      return [data.name]
    }
    const fields = { name: z.string() }
    const count = value(1, z.int(), 0)
    const Told = event(2, fields, { tags, tagsVersion: 1 })
    const Counted = event(3, fields, { tags, tagsVersion: 1 }).changes({ count }, (tx, data) => {
      tx.count.set(1)
      Object.assign(data, { name: 'changed' })
    })
    const undone = command({ Told }, {}, (tx) => (tx.Told({ name: 'undone' }), refuse('no')))
    const write = command({ Told, Counted, count }, {}, (tx) => {
      const first = { name: 'first' }
      tx.Told(first)
      first.name = 'changed'
      undone(tx, {})
      tx.count.set(5)
      tx.Counted({ name: 'second' })
    })
    const engine = engineOf({ count, Told, Counted, write })
    const out = new ByteWriter()
    const leading = { now: 0, up: () => 0, random: () => 0, memories: new Map() }
    const { events } = engine.decide(
      engine.empty,
      { command: 'write', input: engine.encodeInput('write', {}) },
      leading,
      out,
    )
    t.same(seen, ['first', 'second'])
    t.strictSame(events, engine.events.written(out.written(), 0))
  },
)
