import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Command } from 'commander'
import { schemaFields } from '../../support/schema-fields.ts'
import type { Surface } from './surface.ts'

type Schema = Parameters<typeof schemaFields>[0]

const keysOf = (schema: Schema): string[] => schemaFields(schema).map(({ name }) => name)

/** The commands, flags, `--json` keys, config keys and error codes of the checkout at `root`. */
export async function programSurface(root: string): Promise<Surface> {
  const load = (file: string) => import(pathToFileURL(join(root, 'packages/server/src', file)).href)
  const { buildProgram } = await load('cli/program.ts')
  // Release 0.1 has no schemas of its output; ef621f8/json-keys.test.ts checks its keys.
  const { commandOutputs = {} } = await load('index.ts')
  const { configSchema } = await load('config/schema.ts')
  const outputs = Object.entries<Schema>(commandOutputs)
  return {
    ...commandsOf(buildProgram({ signal: new AbortController().signal }), 'quorate'),
    ...Object.fromEntries(outputs.map(([name, schema]) => [`quorate ${name} --json`, keysOf(schema)])),
    'config keys': keysOf(configSchema),
    'error codes': errorCodes(root),
  }
}

function commandsOf(command: Command, path: string): Surface {
  const withChoices = (name: string, choices: string[] = []) => [
    name,
    ...choices.map((one) => `${name}=${one}`),
  ]
  const flags = command.options.flatMap(({ long, short, envVar, argChoices }) =>
    [long, short, envVar && `$${envVar}`].flatMap((name) => (name ? withChoices(name, argChoices) : [])),
  )
  const positionals = command.registeredArguments.flatMap((one, i) => withChoices(`<${i}>`, one.argChoices))
  const subcommands = command.commands.flatMap((one) =>
    [one.name(), ...one.aliases()].map((name) => commandsOf(one, `${path} ${name}`)),
  )
  return Object.assign({ [path]: [...flags, ...positionals] }, ...subcommands)
}

/** error-reference.test.ts checks that these pages list exactly the codes in the sources. */
function errorCodes(root: string): string[] {
  return globSync(['errors.md', 'errors/*.md'].map((page) => join(root, 'docs/reference', page))).flatMap(
    (page) => readFileSync(page, 'utf8').match(/(?<=^\| `|^- \[`)[A-Z_]+(?=`)/gm) ?? [],
  )
}
