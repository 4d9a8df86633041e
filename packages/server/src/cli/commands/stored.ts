import { type Command, InvalidArgumentError } from 'commander'
import type { Terminal } from '../terminal.ts'
import { dumpRecords } from '../../admin/dump.ts'
import { openImage, type ImageSource } from '../../admin/shell/open-image.ts'
import { runLine } from '../../admin/shell/commands.ts'
import { treeOf } from '../../admin/shell/tree.ts'
import { withBootstrap } from '../cluster-command.ts'
import { dumpLogCommand, type DumpLogCommand } from './dump-log.ts'

/** Adds the commands that show metadata as it is stored. */
export function addStoredCommands(program: Command, terminal: Terminal): void {
  addLogCommands(program, terminal)
  program
    .command('dump')
    .description('print the metadata records of a stopped node as JSON Lines')
    .argument('<directory>', 'data directory of a node, or its log or snapshots alone')
    .option('--snapshot', 'print the rows of the latest snapshot instead of the log')
    .action(async (directory: string, options: { readonly snapshot?: true }) => {
      for await (const record of dumpRecords(directory, options)) {
        terminal.signal.throwIfAborted()
        terminal.print(JSON.stringify(record))
        await terminal.drained?.()
      }
    })
  withBootstrap(program.command('shell'), { isOptional: true })
    .description('browse the metadata of a running cluster or a stopped node as a file tree')
    .argument('[words...]', 'a single command to run, such as: ls /topics')
    .option('--path <directory>', 'data directory of a stopped node')
    .action((words: readonly string[], options: ImageSource) => shell(words, options, terminal))
}

async function shell(words: readonly string[], source: ImageSource, terminal: Terminal): Promise<void> {
  await using image = await openImage(source, terminal.signal)
  if (words.length === 0) {
    // Loaded on demand, so that a single command starts faster.
    const { runShell } = await import('../interactive-shell.ts')
    const streams = { input: process.stdin, output: process.stdout }
    return runShell(() => treeOf(image.current()), streams, terminal.signal)
  }
  for (const line of runLine({ root: treeOf(image.current()), path: [] }, words).lines) {
    terminal.print(line)
    await terminal.drained?.()
  }
}

function addLogCommands(program: Command, terminal: Terminal): void {
  program
    .command('log')
    .description('inspect a log on disk')
    .command('dump')
    .description('print and verify the batches of a log that is not in use')
    .requiredOption('--directory <dir>', 'data directory of a node, or directory of a log')
    .option('--name <name>', 'name of the log in the directory (default: "log")')
    .option('--from <offset>', 'first offset, inclusive (default: the start of the log)', offset)
    .option('--to <offset>', 'last offset, exclusive (default: the end of the log)', offset)
    .option('--json', 'print JSON Lines instead of a table')
    .option('--verify', 'verify the batches and print only the totals')
    .action((options: DumpLogCommand) => dumpLogCommand(options, terminal))
}

/** Parses an option that is an offset or a count. */
export function offset(text: string): number {
  const value = Number(text)
  if (!Number.isSafeInteger(value) || value < 0 || text.trim() === '')
    throw new InvalidArgumentError('Expected an integer of at least 0.')
  return value
}
