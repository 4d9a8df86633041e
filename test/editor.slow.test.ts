import { join } from 'node:path'
import t from 'tap'
import { Project, ts } from 'ts-morph'

const program = `
  import { z } from 'zod'
  import { command, table } from './src/core.ts'
  import type { Execute } from './src/state-machine/commands/execute.ts'
  const accounts = table(1, { id: z.string(), cents: z.int().default(0), tags: z.array(z.string()) }, { key: 'id' })
  const definition = { accounts, deposit: command({ accounts }, accounts.fields, (tx, row) => tx.accounts.set(row)) }
  declare const execute: Execute<typeof definition>
  execute.deposit`
const file = join(import.meta.dirname, '..', 'packages', 'store', 'edited.ts')
const position = program.lastIndexOf('deposit')
const project = new Project({
  compilerOptions: { strict: true, module: ts.ModuleKind.NodeNext, lib: ['lib.esnext.d.ts'], types: [] },
})
project.createSourceFile(file, program)
const service = project.getLanguageService().compilerObject

t.test('a completion lists the commands', async (t) => {
  t.match(service.getCompletionsAtPosition(file, position, {})?.entries, [{ name: 'deposit' }])
})

t.test('"go to definition" finds a command', async (t) => {
  t.match(service.getDefinitionAtPosition(file, position), [
    { textSpan: { start: program.indexOf('deposit') } },
  ])
})

t.test("erased types keep zod's signatures, and a key does not include the text of its rule", async (t) => {
  const source = project.createSourceFile(
    join(file, '..', 'erased.ts'),
    `import { z } from 'zod'
    import { event, table, value } from './src/core.ts'
    const refined = (null! as Parameters<typeof value>[1]).refine((x) => !x).isOptional()
    const parsed = (null! as ReturnType<typeof event>).fields['a']!.safeParse(1).success
    const key = [table(1, { id: z.string(), note: z.string().optional() }, {} as any).key].flat()`,
  )
  t.same(
    source.getVariableDeclarations().map((each) => each.getType().getText()),
    ['boolean', 'boolean', '"id"[]'],
  )
})

// A cheaper constraint than `z.ZodType` makes completions faster, but shows in each of these programs.
t.test('a field whose type is erased, or inferred from its context, has the methods of zod', async (t) => {
  const fields = [
    ...['table', 'event', 'fold', 'command'].map((name) => `(null! as ReturnType<typeof ${name}>).fields`),
    '(null! as Exclude<Parameters<typeof migration>[0], z.ZodType>)',
    '(null! as Exclude<Parameters<typeof upcast>[1], z.ZodType>)',
    '(null! as FieldsOf<any>)',
    'event.call(undefined, 1, {}).fields',
    'event(1, load()).fields',
    'event(1, { a: load() }).fields',
  ]
  const source = project.createSourceFile(
    join(file, '..', 'builders.ts'),
    `import type { z } from 'zod'
    import { command, event, fold, migration, type Table, table, upcast } from './src/core.ts'
    type FieldsOf<T> = T extends Table<infer F, any> ? F : never
    declare function load<T>(): T
    ${fields.map((each, i) => `const v${i} = ${each}['a']!.refine((x) => !x).isOptional()`).join('\n')}`,
  )
  for (const [i, each] of source.getVariableDeclarations().entries())
    t.equal(each.getType().getText(), 'boolean', fields[i]!)
})
