import { ConfigResource } from '@quorate/controller'
import { explainConfig } from '@quorate/controller/internal'

/** The warnings about configs that a resource accepts but that have no effect. */
export function configWarnings(
  resourceType: number,
  resourceName: string,
  configs: Iterable<readonly [string, unknown]>,
): string[] {
  return Array.from(configs).flatMap(
    ([name, value]) => explainConfig({ resourceType, resourceName }, name, String(value)).warning ?? [],
  )
}

/** Each warning once, however many topics cause it. */
export function topicWarnings(
  topics: readonly { readonly name: string; readonly configs: Readonly<Record<string, unknown>> }[],
): string[] {
  const all = topics.flatMap(({ name, configs }) =>
    configWarnings(ConfigResource.topic, name, Object.entries(configs)).map((warning) => ({ name, warning })),
  )
  return Array.from(
    Map.groupBy(all, ({ warning }) => warning),
    ([warning, same]) =>
      `${warning} (topic ${same[0]!.name}${same.length > 1 ? ` and ${same.length - 1} more` : ''})`,
  )
}
