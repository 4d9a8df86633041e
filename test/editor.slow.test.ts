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

t.test("a completion does not make the compiler compare zod's methods", async (t) => {
  t.match(service.getCompletionsAtPosition(file, position, {})?.entries, [{ name: 'deposit' }])
  const count = service.getProgram()!.getInstantiationCount()
  t.ok(count < 30_000, `${count} instantiations`)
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
