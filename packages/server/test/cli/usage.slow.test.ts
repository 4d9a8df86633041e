import type { Command } from 'commander'
import t from 'tap'
import { buildProgram } from '../../src/cli/program.ts'
import type { Terminal } from '../../src/cli/terminal.ts'
import { run } from './quorate.ts'

const secret = 'hunter'
const bootstrap = ['--bootstrap', '127.0.0.1:1']

/** Each command below `command`, with the words that call it. */
function commandsOf(command: Command, path: readonly string[] = []): [Command, readonly string[]][] {
  return [[command, path], ...command.commands.flatMap((one) => commandsOf(one, [...path, one.name()]))]
}

t.test('a usage error says what is wrong, without the text of any argument', async (t) => {
  for (const [args, line] of [
    [
      ['users', 'set', 'al', `al:${secret}`, ...bootstrap],
      'quorate users set takes at most 1 argument, and got 2. Usage: quorate users set [options] <name>.',
    ],
    [
      ['random-uuid', secret],
      'quorate random-uuid takes no arguments, and got 1. Usage: quorate random-uuid [options].',
    ],
    [['users', `al:${secret}`], 'unknown command after quorate users. Use one of list, set, remove.'],
    [['users', 'sett'], 'unknown command after quorate users. Did you mean set?'],
    [
      ['users', 'set', 'al', `--pasword-file=${secret}`, ...bootstrap],
      'argument 4 is not an option of quorate users set. Did you mean --password-file?',
    ],
    [
      ['topics', '--list', ...bootstrap, `-p${secret}`],
      'argument 5 is not an option of quorate topics list. See quorate topics list --help.',
    ],
    [['dev', '--port', secret], 'the value of --port is invalid. Expected an integer from 0 to 65535.'],
    [['completion', secret], 'the value of <shell> is invalid. Allowed choices are bash, zsh, fish.'],
  ] as const)
    t.same(await run(args), { code: 2, stdout: '', stderr: `error USAGE: ${line}\n` })
})

t.test('no command repeats a word that it cannot parse', async (t) => {
  const words = [`-${secret}`, `--${secret}`, `--password${secret}`, `--json=${secret}`, `--x='\n${secret}`]
  const attempts = commandsOf(buildProgram({} as Terminal)).flatMap(([command, path], index) => {
    const { options, registeredArguments: declared } = command
    const start = [...path, ...options.flatMap(({ mandatory, long }) => (mandatory ? [long!, '1'] : []))]
    const excess = Array.from({ length: declared.length + 1 }, () => secret)
    // Every ending fails the parser, so no command runs.
    const unknown = words[index % words.length]!
    const endings = options.flatMap(({ parseArg, long }) =>
      parseArg ? [[`${long}=${secret}`, unknown]] : [],
    )
    endings.push([unknown])
    if (!declared.at(-1)?.variadic) endings.push(excess)
    return endings.map((ending) => start.concat(ending))
  })
  const faults = []
  for (const args of attempts) {
    const { code, stdout, stderr } = await run(args)
    if (code !== 2 || (stdout + stderr).includes(secret)) faults.push({ args, code, stderr })
  }
  t.same(faults, [])
})

t.test('no command repeats a misplaced setting or login', async (t) => {
  // Each fails before it connects.
  for (const [line, message] of [
    [`configs set broker 1 ssl.key.password= ${secret}`, 'setting 2 of 2 is not a name=value pair'],
    [`configs set broker 1 --add-config ssl.key.password=a,${secret}`, 'setting 2 of 2 is not'],
    [`configs set ssl.key.password=${secret}`, 'unknown resource type'],
    [`configs unset broker 1 ssl.key.password=${secret}`, 'a config to remove has a value'],
    [`configs describe broker ssl.key.password=${secret}`, 'the name of a broker has a value'],
    [`quotas set --user al SCRAM-SHA-256=[password=${secret}]`, 'SCRAM-SHA-256 must be a number'],
    [`features upgrade password=${secret}`, 'the level of password must be a number'],
    [`users list --bootstrap al:${secret},a@127.0.0.1:1`, 'entry 1 of 2 in --bootstrap is not an address'],
    [`store archive --archive al:${secret}@localhost/bucket`, '--archive is not a directory (ENOENT)'],
    [`events --path postgres://al:${secret}@localhost/db`, 'postgres:/(hidden)@localhost/db'],
  ] as const) {
    const args = line.split(' ')
    const { stderr } = await run(/^(configs|quotas|features)/.test(line) ? [...args, ...bootstrap] : args)
    t.ok(stderr.includes(message) && !stderr.includes(secret), line, { stderr })
  }
})
