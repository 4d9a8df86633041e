/**
 * Usage errors that consist of declared names, counts and positions. Commander's own quote what it could not parse, and that may be a
 * password: one that was typed after a user's name, as the value of a misspelt option, or in a value that the shell has split.
 */
import {
  type Argument,
  type Command,
  type CommanderError,
  InvalidArgumentError,
  type Option,
} from 'commander'
import { ServerError } from '../errors.ts'
import { nearestName } from '../files/nearest-name.ts'

/**
 * Makes `command` and those below it throw USAGE in place of each error of commander that quotes an argument. Call it when all commands
 * are declared.
 *
 * @param argv - the arguments as they were typed, in which positions are counted
 */
export function withoutQuotedArguments(command: Command, argv: readonly string[]): Command {
  command.exitOverride((error) => {
    throw replacementOf(error, command, argv) ?? error
  })
  for (const option of command.options) wrapParser(option, option.long ?? option.flags)
  for (const argument of command.registeredArguments) wrapParser(argument, `<${argument.name()}>`)
  for (const below of command.commands) withoutQuotedArguments(below, argv)
  return command
}

/** Commander's other errors, about what is missing or in conflict, name only declarations. */
function replacementOf(
  error: CommanderError,
  command: Command,
  argv: readonly string[],
): ServerError | undefined {
  if (error.code === 'commander.excessArguments') return excessArguments(command)
  if (error.code === 'commander.unknownCommand') return unknownCommand(command)
  if (error.code === 'commander.unknownOption') return unknownOption(command, argv)
  return undefined
}

function excessArguments(command: Command): ServerError {
  const { length } = command.registeredArguments
  const expected = length === 0 ? 'no arguments' : `at most ${length} argument${length === 1 ? '' : 's'}`
  const what = `${pathOf(command)} takes ${expected}, and got ${command.args.length}`
  return new ServerError('USAGE', what, `Usage: ${pathOf(command)} ${command.usage()}`)
}

function unknownCommand(command: Command): ServerError {
  const names = command.commands.map((below) => below.name())
  const advice = suggestion(command.args[0]!, names) ?? `Use one of ${names.join(', ')}`
  return new ServerError('USAGE', `unknown command after ${pathOf(command)}`, advice)
}

function unknownOption(command: Command, argv: readonly string[]): ServerError {
  const word = command.parseOptions(command.args).unknown[0]!
  const flags = command
    .createHelp()
    .visibleOptions(command)
    .flatMap(({ long }) => long ?? [])
  return new ServerError(
    'USAGE',
    `argument ${argv.indexOf(word) + 1} is not an option of ${pathOf(command)}`,
    suggestion(word.split('=', 1)[0]!, flags) ?? `See ${pathOf(command)} --help`,
  )
}

/** Commander would put the value in front of the parser's message, which says only what is expected. */
function wrapParser(target: Argument | Option, name: string): void {
  const { parseArg } = target
  if (parseArg === undefined) return
  target.parseArg = (value, previous) => {
    try {
      return parseArg(value, previous)
    } catch (error) {
      if (!(error instanceof InvalidArgumentError)) throw error
      throw new ServerError('USAGE', `the value of ${name} is invalid`, error.message)
    }
  }
}

function suggestion(given: string, known: readonly string[]): string | undefined {
  const nearest = nearestName(given, known)
  return nearest && `Did you mean ${nearest}?`
}

function pathOf(command: Command): string {
  return command.parent === null ? command.name() : `${pathOf(command.parent)} ${command.name()}`
}
