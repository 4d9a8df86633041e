import type { Logger } from '@quorate/base'
import { ConfigOperation } from '@quorate/controller'
import { explainConfig, isSecret } from '@quorate/controller/internal'

interface ConfigChange {
  readonly name: string
  /** Null if the config is removed. */
  readonly value: string | null
  readonly configOperation?: number
}

/** Logs the configs without effect that a client has set. Kafka's protocol has no field for a warning. */
export function warnOfIgnoredConfigs(
  resource: { readonly resourceType: number; readonly resourceName: string },
  configs: readonly ConfigChange[],
  logger: Logger,
): void {
  for (const { name, value, configOperation } of configs) {
    const { warning } =
      value === null || configOperation === ConfigOperation.delete ? {} : explainConfig(resource, name, value)
    if (warning === undefined) continue
    // The logger remembers each distinct message, so a name that a client can invent must not be part of one.
    const message = isSecret(resource.resourceType, name) ? 'this config has no effect' : warning
    logger.warn({ resource: resource.resourceName, config: name }, message)
  }
}
