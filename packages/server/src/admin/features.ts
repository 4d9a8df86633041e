import { UpgradeType } from '@quorate/controller'
import { z } from 'zod'
import { ServerError } from '../errors.ts'
import { renderTable } from '../render/table.ts'
import type { Controllers } from './controllers.ts'

/** What the commands of `features` print with `--json`: how it is, or would be after a dry run. */
export const featuresOutput = z.array(
  z.strictObject({
    name: z.string(),
    /** 0: off. */
    level: z.int(),
    /** The levels that the controllers know. */
    min: z.int(),
    max: z.int(),
  }),
)
type Features = z.output<typeof featuresOutput>

/** The features that the cluster knows, and at which levels it uses them. */
export async function listFeatures({ read }: Controllers): Promise<Features> {
  // Brokers set this one themselves, so there is nothing for an operator to upgrade.
  return (await read.describeFeatures()).filter(
    ({ name, level }) => name !== 'coordinator.version' || level > 0,
  )
}

/** How features are to change. */
export interface FeatureOptions {
  /** The direction, which prevents an accidental change the other way. */
  readonly direction: 'upgrade' | 'downgrade'
  /** Metadata that the lower level does not know may be lost. */
  readonly unsafe?: boolean
  /** Only looks whether it would be possible. */
  readonly dryRun?: boolean
}

/**
 * Changes feature levels atomically.
 *
 * @throws USAGE: a level is not a number; INVALID_UPDATE_VERSION with the reason
 */
export async function changeFeatures(
  { execute }: Controllers,
  levels: ReadonlyMap<string, string>,
  { direction, unsafe = false, dryRun = false }: FeatureOptions,
): Promise<Features> {
  const down = unsafe ? UpgradeType.unsafeDowngrade : UpgradeType.safeDowngrade
  const upgradeType = direction === 'upgrade' ? UpgradeType.upgrade : down
  const wanted = new Map(Array.from(levels, ([feature, level]) => [feature, levelIn(feature, level)]))
  await execute.updateFeatures({
    featureUpdates: Array.from(wanted, ([feature, maxVersionLevel]) => ({
      feature,
      maxVersionLevel,
      upgradeType,
    })),
    validateOnly: dryRun,
  })
  const features = await execute.describeFeatures()
  const changed = features.filter(({ name }) => wanted.has(name))
  return Array.from(changed, (feature) => ({ ...feature, level: wanted.get(feature.name) ?? feature.level }))
}

/** One line a feature. */
export function featuresTable(features: Features): string {
  const rows = features.map(({ name, level, min, max }) => [name, level, `${min} to ${max}`])
  return renderTable([{ title: 'feature' }, { title: 'level', align: 'right' }, { title: 'known' }], rows)
}

function levelIn(feature: string, level: string): number {
  if (/^\d{1,5}$/.test(level)) return Number(level)
  throw new ServerError(
    'USAGE',
    `the level of ${feature} must be a number`,
    'List the levels with quorate features list',
  )
}
