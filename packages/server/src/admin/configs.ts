import { ConfigOperation, ConfigResource } from '@quorate/controller'
import { ConfigSource, invalidConfigWarning, isSecret } from '@quorate/controller/internal'
import { z } from 'zod'
import { ServerError } from '../errors.ts'
import { renderTable } from '../render/table.ts'
import { chunks } from './chunks.ts'
import { pages } from '../client/pages.ts'
import { configWarnings } from './config-warnings.ts'
import type { Controllers } from './controllers.ts'
import { nameOf } from './names.ts'
import { refusalFields, refusalOf } from './outcome.ts'

/** The kinds of resource that have configs. `cluster` is the default for all brokers. */
const configKinds = {
  topic: ConfigResource.topic,
  broker: ConfigResource.broker,
  cluster: ConfigResource.broker,
  group: ConfigResource.group,
  'client-metrics': ConfigResource.clientMetrics,
} as const
type ConfigKind = keyof typeof configKinds

/** One of those that have configs. */
export interface ConfigTarget {
  readonly kind: ConfigKind
  /** Empty for the cluster. */
  readonly name: string
}

const hidden = '(hidden)'

const target = { kind: z.enum(Object.keys(configKinds) as ConfigKind[]), name: z.string() }

/** What `configs describe --json` prints. */
export const configsOutput = z.array(
  z.strictObject({
    ...target,
    configs: z.array(
      z.strictObject({
        name: z.string(),
        /** Null if it is sensitive or unset. */
        value: z.string().nullable(),
        /** The source of the value: the resource itself, the cluster, or the built-in `default`. */
        source: z.enum(Object.keys(ConfigSource) as (keyof typeof ConfigSource)[]),
        isSensitive: z.boolean(),
      }),
    ),
    ...refusalFields,
  }),
)
type DescribedConfigs = z.output<typeof configsOutput>

/** What `configs set` and `configs unset` print with `--json`. */
export const configChangesOutput = z.array(
  z.strictObject({
    ...target,
    /** A sensitive value is `(hidden)`. */
    set: z.record(z.string(), z.string()),
    unset: z.array(z.string()),
    ...refusalFields,
  }),
)

/**
 * The configs of resources of one kind; without names, of all that have configs.
 *
 * @param options.all - include default values
 */
export async function describeConfigs(
  { read }: Controllers,
  kind: ConfigKind,
  names: readonly string[],
  { all = false }: { readonly all?: boolean } = {},
): Promise<DescribedConfigs> {
  const resourceType = configKinds[kind]
  const wanted = kind === 'cluster' ? [''] : names.length > 0 ? names : await configured({ read }, kind)
  const described: DescribedConfigs = []
  for (const some of chunks(wanted, { mostItems: 100 })) {
    const resources = some.map((resourceName) => ({ resourceType, resourceName }))
    for (const { resourceName: name, configs, ...outcome } of await read.readConfigs({ resources })) {
      const shown = configs.filter(({ source }) => all || source !== ConfigSource.default)
      described.push({
        kind,
        name,
        configs: shown.map((config) => ({
          name: config.name,
          value: config.value,
          source: nameOf(ConfigSource, config.source) as keyof typeof ConfigSource,
          isSensitive: config.isSensitive,
        })),
        ...refusalOf(`${kind} ${name}`, outcome),
      })
    }
  }
  return described
}

async function configured({ read }: Pick<Controllers, 'read'>, kind: ConfigKind): Promise<readonly string[]> {
  const names: string[] = []
  const resourceType: number = configKinds[kind]
  for await (const page of pages((input) => read.listConfigured(input), { resourceType }))
    names.push(...page.names)
  // Brokers without a name are the cluster.
  return names.filter((name) => name !== '')
}

/** The changes to the configs of one resource. */
export interface ConfigChanges extends ConfigTarget {
  readonly set: ReadonlyMap<string, string>
  readonly unset: readonly string[]
}

/** Changes some configs of each resource, all or none of them, and leaves the others. */
export async function changeConfigs(
  { execute }: Pick<Controllers, 'execute'>,
  changes: readonly ConfigChanges[],
  { dryRun = false }: { readonly dryRun?: boolean } = {},
): Promise<z.output<typeof configChangesOutput>> {
  const changed: z.output<typeof configChangesOutput> = []
  const weightOf = ({ set, unset }: ConfigChanges): number => 1 + set.size + unset.length
  for (const some of chunks(changes, { mostItems: 1_000, mostWeight: 10_000, weightOf })) {
    const outcomes = await execute.incrementalAlterConfigs({
      resources: some.map(resourceOf),
      validateOnly: dryRun,
    })
    for (const [index, { kind, name, set, unset }] of some.entries())
      changed.push({
        kind,
        name,
        set: Object.fromEntries(
          Array.from(set, ([config, value]) => [
            config,
            isSecret(configKinds[kind], config) ? hidden : value,
          ]),
        ),
        unset: [...unset],
        ...refusalOf(`${kind} ${name}`.trim(), outcomes[index] ?? {}),
      })
  }
  return changed
}

function resourceOf({ kind, name, set, unset }: ConfigChanges) {
  const configs = [
    ...Array.from(set, ([config, value]) => ({ name: config, configOperation: ConfigOperation.set, value })),
    ...unset.map((config) => ({ name: config, configOperation: ConfigOperation.delete })),
  ]
  return { resourceType: configKinds[kind], resourceName: name, configs }
}

/**
 * Parses a resource kind, also in the plural that Kafka's tools use.
 *
 * @throws USAGE, also for kinds that other commands manage. It does not quote an unknown word, which may be a config with its value
 */
export function configKindOf(word: string): ConfigKind {
  const kind = Object.keys(configKinds).find((known) => word === known || word === `${known}s`)
  if (kind !== undefined) return kind as ConfigKind
  if (['users', 'clients', 'ips'].includes(word))
    throw new ServerError(
      'USAGE',
      `${word} are not managed with quorate configs`,
      'Use quorate quotas for their quotas, and quorate users for passwords',
    )
  throw new ServerError('USAGE', 'unknown resource type', `Use one of ${Object.keys(configKinds).join(', ')}`)
}

/** The warnings about changes that were accepted but have no effect. */
export function changeWarnings(changes: z.output<typeof configChangesOutput>): string[] {
  return changes.flatMap(({ kind, name, set }) =>
    configWarnings(configKinds[kind], name, Object.entries(set)),
  )
}

/** The warnings about stored values that brokers ignore because they are invalid. */
export function invalidValueWarnings(described: DescribedConfigs): string[] {
  return described.flatMap(({ kind, name, configs }) =>
    configs.flatMap((config) => {
      const warning = invalidConfigWarning(config.name, config.value)
      return warning === undefined ? [] : [`${`${kind} ${name}`.trim()}: ${warning}`]
    }),
  )
}

/** One line a config. */
export function configsTable(described: DescribedConfigs): string {
  const rows = described.flatMap(({ kind, name, configs }) =>
    configs.map((config) => [
      kind,
      name,
      config.name,
      config.isSensitive ? hidden : (config.value ?? ''),
      config.source,
    ]),
  )
  return renderTable(
    [{ title: 'kind' }, { title: 'name' }, { title: 'config' }, { title: 'value' }, { title: 'set by' }],
    rows,
  )
}

/** One line a change. */
export function configChangesTable(changes: z.output<typeof configChangesOutput>): string {
  return changes
    .filter(({ error }) => error === undefined)
    .flatMap(({ kind, name, set, unset }) => {
      const where = `${kind} ${name}`.trim()
      return Object.entries(set)
        .map(([config, value]) => `${where}: ${config}=${value}`)
        .concat(unset.map((config) => `${where}: ${config} reset to its default`))
    })
    .join('\n')
}
