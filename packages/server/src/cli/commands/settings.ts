import { type Command, Option } from 'commander'
import type { Terminal } from '../terminal.ts'
import { ServerError } from '../../errors.ts'
import {
  changeConfigs,
  changeWarnings,
  configChangesTable,
  configKindOf,
  configsTable,
  type ConfigTarget,
  describeConfigs,
  invalidValueWarnings,
} from '../../admin/configs.ts'
import { changeFeatures, featuresTable, listFeatures } from '../../admin/features.ts'
import { pairsOf } from '../../admin/names.ts'
import { clusterCommand, several, requestAction } from '../cluster-command.ts'
import { configPairs } from '../config-pairs.ts'

/** Adds the commands that change how the cluster works. */
export function addSettingCommands(program: Command, terminal: Terminal): void {
  const configs = program
    .command('configs')
    .description('manage the configs of topics, brokers, the cluster and groups')
  addConfigCommands(configs, terminal)
  addFeatureCommands(program.command('features').description('manage cluster-wide feature levels'), terminal)
}

/** As `kafka-configs.sh` names what it is about. */
interface EntityOptions {
  readonly entityType?: string
  readonly entityName?: string
  readonly entityDefault?: true
}

interface SetOptions extends EntityOptions {
  readonly addConfig?: string
  readonly deleteConfig?: readonly string[]
  readonly dryRun?: true
}

const targets = 'topic NAME, broker ID, group NAME, client-metrics NAME, or cluster'

function addConfigCommands(configs: Command, terminal: Terminal): void {
  withEntity(clusterCommand(configs.command('describe')))
    .description('print the configs that are set; with --all, also the defaults')
    .argument('[resource...]', `${targets}; without a name, all that have configs`)
    .option('--all', 'include default values')
    .action(
      requestAction(
        terminal,
        (client, words: readonly string[], options: EntityOptions & { readonly all?: true }) => {
          const { kind, rest } = kindOf(words, options)
          const names = options.entityName === undefined ? rest : [options.entityName]
          // The error would print the value, as part of a name.
          if (kind !== 'group' && names.some((name) => name.includes('=')))
            throw new ServerError('USAGE', `the name of a ${kind} has a value`, 'Pass only names')
          return describeConfigs(client, kind, names, { all: options.all ?? false })
        },
        { view: configsTable, warnings: invalidValueWarnings },
      ),
    )
  withEntity(clusterCommand(configs.command('set')))
    .description('set configs of one resource')
    .argument('[resource...]', `${targets}; then configs as name=value`)
    .option('--dry-run', 'validate without changing anything')
    .addOption(new Option('--add-config <pairs>').hideHelp())
    .addOption(new Option('--delete-config <names>').argParser(several).hideHelp())
    .action(
      requestAction(
        terminal,
        (client, words: readonly string[], options: SetOptions) => {
          const { target, rest } = targetOf(words, options)
          const set = new Map([...pairsOf(rest), ...configPairs(options.addConfig ?? '')])
          const unset = options.deleteConfig ?? []
          return changeConfigs(client, [changing(target, { set, unset })], {
            dryRun: options.dryRun ?? false,
          })
        },
        { view: configChangesTable, warnings: changeWarnings },
      ),
    )
  withEntity(clusterCommand(configs.command('unset')))
    .description('remove config overrides from one resource')
    .argument('[resource...]', `${targets}; then the names of configs`)
    .action(
      requestAction(
        terminal,
        (client, words: readonly string[], options: EntityOptions) => {
          const { target, rest: unset } = targetOf(words, options)
          return changeConfigs(client, [changing(target, { set: new Map(), unset })])
        },
        { view: configChangesTable },
      ),
    )
}

function withEntity(command: Command): Command {
  return command
    .addOption(new Option('--entity-type <type>').hideHelp())
    .addOption(new Option('--entity-name <name>').hideHelp())
    .addOption(new Option('--entity-default').hideHelp())
}

function kindOf(words: readonly string[], { entityType, entityDefault }: EntityOptions) {
  const [word, ...rest] = entityType === undefined ? words : [entityType, ...words]
  if (word === undefined) throw missing('the resource type', `Pass ${targets}`)
  const kind = configKindOf(word)
  return { kind: kind === 'broker' && entityDefault ? 'cluster' : kind, rest } as const
}

function targetOf(
  words: readonly string[],
  options: EntityOptions,
): { readonly target: ConfigTarget; readonly rest: readonly string[] } {
  const { kind, rest } = kindOf(words, options)
  if (kind === 'cluster') return { target: { kind, name: '' }, rest }
  if (options.entityName !== undefined) return { target: { kind, name: options.entityName }, rest }
  const [name, ...others] = rest
  if (name === undefined || name.includes('='))
    throw missing(`the name of the ${kind}`, `Pass it after "${kind}"`)
  return { target: { kind, name }, rest: others }
}

function changing(
  target: ConfigTarget,
  changes: { readonly set: ReadonlyMap<string, string>; readonly unset: readonly string[] },
) {
  if (changes.set.size + changes.unset.length === 0) throw missing('a config', 'Pass at least one')
  // The result would print the value, as part of a name.
  if (changes.unset.some((name) => name.includes('=')))
    throw new ServerError('USAGE', 'a config to remove has a value', 'Pass only its name')
  return { ...target, ...changes }
}

function missing(what: string, action: string): ServerError {
  return new ServerError('USAGE', `${what} is missing`, action)
}

interface FeatureCommand {
  /** As `kafka-features.sh` has them. */
  readonly feature?: readonly string[]
  readonly dryRun?: boolean
  readonly unsafe?: boolean
}

function addFeatureCommands(features: Command, terminal: Terminal): void {
  const view = featuresTable
  clusterCommand(features.command('list'))
    .description('list features with their finalized and supported levels')
    .action(requestAction(terminal, (client) => listFeatures(client), { view }))
  for (const direction of ['upgrade', 'downgrade'] as const) {
    const command = clusterCommand(features.command(direction))
      .description(`${direction} feature levels`)
      .argument('[levels...]', 'such as metadata.version=27; 0 is off')
      .option('--dry-run', 'validate without changing anything')
      .addOption(new Option('--feature <level>').argParser(several).hideHelp())
    if (direction === 'downgrade') command.option('--unsafe', 'allow a downgrade that loses metadata')
    command.action(
      requestAction(
        terminal,
        (
          client,
          levels: readonly string[],
          { feature = [], dryRun = false, unsafe = false }: FeatureCommand,
        ) => {
          const wanted = pairsOf([...levels, ...feature])
          if (wanted.size === 0)
            throw missing('a feature level', 'Pass at least one, such as metadata.version=27')
          return changeFeatures(client, wanted, { direction, dryRun, unsafe })
        },
        { view },
      ),
    )
  }
}
