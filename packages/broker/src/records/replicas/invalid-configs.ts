import type { Logger } from '@quorate/base'
import { ConfigResource, type Controller } from '@quorate/controller'
import { invalidConfigWarning } from '@quorate/controller/internal'
import type { Change } from '@quorate/store'

/** Warns of the stored values that a broker ignores because they are invalid: at its start, and when one changes. */
export function warnOfInvalidConfigs(
  { image, rows, reset }: Pick<Change<Controller>, 'image' | 'reset' | 'rows'>,
  brokerId: number,
  logger: Logger,
): void {
  const configs = reset
    ? image.configs.prefix([ConfigResource.broker])
    : Array.from(rows.configs).flatMap(({ after }) => after ?? [])
  for (const { resourceType, resourceName, name, value } of configs) {
    if (resourceType !== ConfigResource.broker || !['', String(brokerId)].includes(resourceName)) continue
    const warning = invalidConfigWarning(name, value)
    if (warning !== undefined) logger.warn({ resource: resourceName, config: name, value }, warning)
  }
}
