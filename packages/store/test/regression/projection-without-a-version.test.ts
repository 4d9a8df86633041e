// Virtual time.
import { silentLogger } from '@quorate/base'
import t from 'tap'
import { z } from 'zod'
import { command, event, openStore, projection, table } from '../../src/index.ts'

const Named = event(1, { name: z.string() })
const definition = { Named, add: command({ Named }, Named.fields, (tx, input) => tx.Named(input)) }

for (const storage of ['memory', 'disk'] as const)
  t.test(`a projection in ${storage} resumes only with a version`, async (t) => {
    const path = t.testdir()
    const rows = table(1, { offset: z.int(), name: z.string() }, { key: 'offset', storage })
    async function deploy(
      helper: (name: string) => string,
      options: { version?: number },
    ): Promise<string[]> {
      await using store = await openStore(definition, { path, history: 'permanent', logger: silentLogger })
      await store.execute.add({ name: 'Ann' })
      const names = projection(
        'names',
        definition,
        { rows },
        { Named: (tx, { offset, data }) => tx.rows.set({ offset, name: helper(data.name) }) },
        options,
      )
      await using view = await store.project(names)
      return Array.from((await view.reached(store.offset)).rows, ({ name }) => name)
    }
    await deploy((name) => name.toLowerCase(), {})
    t.same(await deploy((name) => name.toUpperCase(), {}), ['ANN', 'ANN'])
    t.same(await deploy(String, { version: 0 }), ['ANN', 'ANN', 'Ann'])
  })
