import type { Argument, Command, Option } from 'commander'
import t from 'tap'
import { assertPage } from '../../../../test/support/documented-page.ts'
import { commandOutputs } from '../../src/admin/outputs.ts'
import { examples, leavesOf } from '../../src/cli/examples.ts'
import { buildProgram } from '../../src/cli/program.ts'

const terminal = {
  print: () => undefined,
  writeLog: () => undefined,
  announce: () => undefined,
  interactive: false,
  signal: new AbortController().signal,
}
const program = buildProgram(terminal)
const leaves = leavesOf(program)

/** A line as a shell takes it apart, if it has no more than double quotes. */
const wordsOf = (line: string): string[] =>
  (line.match(/"[^"]*"|\S+/g) ?? []).map((word) => word.replaceAll('"', ''))

t.test('every command has an example, which can be typed', async (t) => {
  t.same(
    leaves.map(({ path }) => path).toSorted(),
    Object.keys(examples).toSorted(),
    'one for each, and no other',
  )
  for (const { path, command } of leaves) {
    let isRun = false
    command.action(() => {
      isRun = true
    })
    await program.parseAsync(wordsOf(examples[path]!).slice(1), { from: 'user' })
    t.ok(isRun, path)
  }
})

t.test('every command with --json has a schema, with four exceptions', async (t) => {
  // `describe` has one for each subject instead.
  const withJson = leaves.filter(({ command }) => command.options.some(({ long }) => long === '--json'))
  t.same(
    withJson.map(({ path }) => path).filter((path) => !(path in commandOutputs)),
    ['salvage', 'describe', 'log dump', 'events'],
    'add each new command to `commandOutputs`: the tests of the output and of compatibility visit only those',
  )
})

function argumentText(argument: Argument): string {
  const shown = `${argument.name()}${argument.variadic ? '...' : ''}`
  return argument.required ? `<${shown}>` : `[${shown}]`
}

function optionRow({ flags, description, defaultValue, defaultValueDescription }: Option): string {
  const fallback =
    defaultValueDescription ??
    (['string', 'number'].includes(typeof defaultValue) ? String(defaultValue) : '')
  const text = fallback === '' ? description : `${description} (default: ${fallback})`
  return `| \`${flags.replaceAll('|', '\\|')}\` | ${text.replaceAll('|', '\\|')} |`
}

function sectionOf(path: string, command: Command): string {
  const required = command.options.filter(({ mandatory, long }) => mandatory && long !== '--bootstrap')
  const given = [...command.registeredArguments.map(argumentText), ...required.map(({ flags }) => flags)]
  const told = command.registeredArguments
    .filter(({ description }) => description !== '')
    .map((argument) => `| \`${argumentText(argument)}\` | ${argument.description} |`)
  const options = command.options.filter(({ hidden, long }) => !hidden && long !== '--bootstrap')
  const rows = [...told, ...options.map(optionRow)]
  const table = rows.length === 0 ? [] : ['', '| Argument | Description |', '| --- | --- |', ...rows]
  const description = command.description()
  return [
    `## ${path}`,
    '',
    `${description.slice(0, 1).toUpperCase()}${description.slice(1)}.`,
    '',
    `    ${['quorate', path, ...given].join(' ')}`,
    '',
    `Example: \`${examples[path]}\``,
    ...table,
  ].join('\n')
}

const reference = `# Commands

The commands of \`quorate\`. This page is generated from the program: \`REWRITE=1 tap packages/server/test/cli/reference.test.ts\`.

- Commands that contact a cluster need the address of a node: \`--bootstrap HOST:PORT,...\`, its alias \`--bootstrap-server\`, or the variable \`BOOTSTRAP\`. \`groups\` needs a Kafka listener; the others need the node's \`listener\` or one of its \`clientListeners\`. \`events\`, \`store\`, \`quorum\` and \`describe quorum\` work on [the store of an application](../production.md).
- \`--json\` prints one JSON document. \`commandOutputs\` of \`@quorate/server\` has a zod schema for each command except \`events\`, \`log dump\` and \`salvage\`.
- A failure is one line on standard error, \`error CODE: what. What to do.\`: [errors.md](errors.md). 
- The exit code is 0 on success, 2 for a usage error or a \`topics apply --dry-run\` with changes, 130 after SIGINT or SIGTERM, and 1 for any other failure. \`dev\`, \`start\`, \`watch\` and the interactive \`shell\` exit with 0 when a signal stops them.
- Control characters in output are printed as escapes, such as \`\\u001b\`.
- [files.md](files.md) describes the input files.
- \`eval "$(quorate completion bash)"\` enables shell completion; zsh and fish are supported too.

## Coming from Kafka's scripts

Their options are accepted: \`quorate topics --create --topic orders\` is \`quorate topics create orders\`.

| Kafka | Here |
| --- | --- |
| \`kafka-topics.sh\` | \`quorate topics\`, \`quorate describe topics\` |
| \`kafka-configs.sh\` | \`quorate configs\`; for users and clients \`quorate users\` and \`quorate quotas\` |
| \`kafka-consumer-groups.sh\` | \`quorate groups\` |
| \`kafka-acls.sh\` | \`quorate acls\` |
| \`kafka-reassign-partitions.sh\` | \`quorate reassign\` |
| \`kafka-leader-election.sh\` | \`quorate elect-leaders\` |
| \`kafka-features.sh\` | \`quorate features\` |
| \`kafka-metadata-quorum.sh\` | \`quorate describe quorum\`, \`quorate quorum\` |
| \`kafka-cluster.sh\` | \`quorate describe cluster\`, \`quorate brokers\` |
| \`kafka-storage.sh\` | \`quorate format\`, \`quorate random-uuid\` |
| \`kafka-dump-log.sh\` | \`quorate dump\`, \`quorate log dump\` for metadata. It reads the files of partitions |
| \`kafka-metadata-shell.sh\` | \`quorate shell\` |

${leaves.map(({ path, command }) => sectionOf(path, command)).join('\n\n')}
`

t.test('the command reference matches the program', async (t) => {
  assertPage(t, 'reference/commands.md', reference)
})
