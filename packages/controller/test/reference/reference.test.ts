// docs/reference/records.md and operations.md are made from the definition: REWRITE=1 writes them anew.
import t from 'tap'
import { z } from 'zod'
import { assertPage } from '../../../../test/support/documented-page.ts'
import { schemaFields } from '../../../../test/support/schema-fields.ts'
import { controller } from '../../src/index.ts'
import { translations } from '../../src/records/translations.ts'
import { declarationOf } from './declarations.ts'

const parts = Object.entries(controller)
const origin =
  'Generated from the sources by `REWRITE=1 node packages/controller/test/reference/reference.test.ts`.'
const quoted = (names: Iterable<string>): string => Array.from(names, (name) => `\`${name}\``).join(', ')

function section(name: string, facts: string, schema: z.ZodType): string {
  const { text, field } = declarationOf(name)
  const rows = schemaFields(schema).map(({ name: path, type, isOptional, fallback }) => {
    const absent = fallback === undefined ? (isOptional ? 'absent' : '') : `\`${JSON.stringify(fallback)}\``
    return `| \`${path}\` | ${type} | ${absent} | ${field(path.replace(/.*\./, ''))} |`
  })
  const table = ['| Field | Type | Default | |', '| --- | --- | --- | --- |', ...rows].join('\n')
  return [`## ${name}`, facts, text, rows.length === 0 ? '' : table].filter((one) => one !== '').join('\n\n')
}

t.test('the reference has every record, as the definition has it', async (t) => {
  const sections = parts
    .flatMap(([name, part]) => ('id' in part ? [{ name, part }] : []))
    .toSorted((a, b) => a.part.id - b.part.id)
    .map(({ name, part }) => {
      const theirs = new Set(translations.filter((one) => one.part === name).map(({ type }) => type))
      const kind = part.kind === 'table' ? `table by ${quoted([part.key].flat())}` : part.kind
      const facts = `Number ${part.id}, ${kind}. In KRaft: ${quoted(theirs) || 'none'}.`
      return section(name, facts, z.object(part.kind === 'value' ? { value: part.schema } : part.fields))
    })
  const intro =
    'The records in the log of [`@quorate/controller`](../../packages/controller/README.md), by their part of the store. A record sets or deletes a row, sets a value, or is an event that changes rows.'
  assertPage(t, 'reference/records.md', ['# Metadata records', intro, origin, ...sections].join('\n\n'))
})

t.test('the reference has every operation, as the definition has it', async (t) => {
  const sections = parts.flatMap(([name, part]) => {
    if (part.kind !== 'command') return []
    const facts =
      part.every === undefined ? '' : `The active controller runs it every ${part.every} ms by default.`
    return section(name, facts, z.object(part.fields))
  })
  const intro =
    'The commands of [`@quorate/controller`](../../packages/controller/README.md): `store.execute.createTopics({ ... })` on any node. Input that fails its schema is rejected with `STORE_INPUT_INVALID`. The [error reference](errors/controller.md) explains the codes.'
  assertPage(
    t,
    'reference/operations.md',
    ['# Controller operations', intro, origin, ...sections].join('\n\n'),
  )
})
