import { Argument, Command } from 'commander'
import { ServerError } from '../errors.ts'
import { escapeControls } from '../render/escape.ts'
import { version } from '../version.ts'
import { addAccessCommands } from './commands/access.ts'
import { addBackupCommands } from './commands/backup.ts'
import { addBalancerCommands } from './commands/balancer.ts'
import { addClusterCommands } from './commands/cluster.ts'
import { addDevCommand } from './commands/dev.ts'
import { addEventsCommand } from './commands/events.ts'
import { addGroupCommands } from './commands/groups.ts'
import { addInspectCommands } from './commands/inspect.ts'
import { addKeptLogCommands } from './commands/kept-logs.ts'
import { addNodeCommands } from './commands/node.ts'
import { addReassignCommands } from './commands/reassign.ts'
import { addSettingCommands } from './commands/settings.ts'
import { addStoreCommands } from './commands/store/group.ts'
import { addStoredCommands } from './commands/stored.ts'
import { addTopicCommands } from './commands/topics.ts'
import { completionScript, type Shell, shells } from './completion.ts'
import { addExamples } from './examples.ts'
import { describeFailure } from './failure.ts'
import { fromKafkaHabits } from './kafka-habits.ts'
import { recognizeStore, refuseStore } from './recognize-store.ts'
import { escaping, type Terminal } from './terminal.ts'
import { withoutQuotedArguments } from './usage.ts'

/**
 * Runs the program with the arguments after its name.
 *
 * Whatever goes wrong ends as one line for `fail`, `error CODE: what. What to do.`, and an exit code other than 0.
 *
 * @param fail takes that line, and warnings; they belong on standard error
 * @returns the exit code: 0 on success, 2 for a usage error, 130 when interrupted, 1 for any other failure
 */
export async function runProgram(
  argv: readonly string[],
  terminal: Terminal,
  fail: (line: string) => void,
): Promise<number> {
  let command: Command | undefined
  try {
    const warn = (text: string): void => fail(`warning: ${escapeControls(text)}`)
    await withoutQuotedArguments(buildProgram({ ...escaping(terminal), warn }), argv)
      .hook('preAction', (_, chosen) => refuseStore((command = chosen), terminal.signal))
      .parseAsync([...fromKafkaHabits(argv)], {
        from: 'user',
      })
    return 0
  } catch (error) {
    const isInterrupted = terminal.signal.aborted && error === terminal.signal.reason
    const { line, exitCode } = describeFailure(
      isInterrupted ? interrupted() : await recognizeStore(command, error),
      isOfStore(argv),
    )
    if (line !== '') fail(line)
    return exitCode
  }
}

function isOfStore([name]: readonly string[]): boolean {
  return name === 'store' || name === 'events'
}

function interrupted(): ServerError {
  return new ServerError(
    'INTERRUPTED',
    'the command was interrupted before it finished',
    'Requests that were already sent may still take effect; check the cluster and run it again',
  )
}

/**
 * The program, ready to parse its arguments. Commands that run a node or use Kafka's protocol import that code when they run,
 * so that the other commands start sooner.
 */
export function buildProgram(terminal: Terminal): Command {
  const program = new Command('quorate')
    .description('Run and administer Quorate controllers and brokers, and the stores of applications.')
    .version(version)
    .exitOverride()
    .configureOutput({ writeOut: (text) => terminal.print(text.trimEnd()), writeErr: () => undefined })
  addDevCommand(program, terminal)
  addNodeCommands(program, terminal)
  addInspectCommands(program, terminal)
  addTopicCommands(program, terminal)
  addGroupCommands(program, terminal)
  addSettingCommands(program, terminal)
  addAccessCommands(program, terminal)
  addClusterCommands(program, terminal)
  addReassignCommands(program, terminal)
  addBalancerCommands(program, terminal)
  addStoredCommands(program, terminal)
  addEventsCommand(program, terminal)
  addStoreCommands(program, terminal)
  addBackupCommands(program, terminal)
  addKeptLogCommands(program, terminal)
  program
    .command('completion')
    .description('print a shell completion script')
    .addArgument(new Argument('<shell>').choices([...shells]))
    .action((shell: Shell) => terminal.print(completionScript(shell, program)))
  addExamples(program)
  return program
}
