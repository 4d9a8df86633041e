/** A feature and its supported levels. */
export interface KnownFeature {
  readonly min: number
  readonly max: number
  /** By level: the first metadata.version at which it is the default of new clusters. */
  readonly since: Readonly<Record<number, number>>
  /** By level: the metadata.version that it needs. */
  readonly needs: Readonly<Record<number, number>>
}

const metadataMin = 7
const metadataMax = 27

/** The supported features: those of Apache Kafka 4.1, and `coordinator.version`. */
export const knownFeatures: ReadonlyMap<string, KnownFeature> = new Map([
  ['metadata.version', { min: metadataMin, max: metadataMax, since: {}, needs: {} }],
  // Voters can always be changed, which is Kafka's level 1. The level is not stored in the log.
  ['kraft.version', { min: 1, max: 1, since: {}, needs: {} }],
  ['eligible.leader.replicas.version', { min: 0, max: 1, since: { 1: 26 }, needs: { 1: 23 } }],
  ['group.version', { min: 0, max: 1, since: { 1: 22 }, needs: {} }],
  ['share.version', { min: 0, max: 1, since: {}, needs: {} }],
  ['transaction.version', { min: 0, max: 2, since: { 2: 24 }, needs: {} }],
  // Brokers finalize it at the first transaction or KIP-848 group, which keeps brokers without that code from registering.
  ['coordinator.version', { min: 0, max: 1, since: {}, needs: {} }],
])

/** The feature levels that this version supports, in the form that brokers and controllers register with. */
export const supportedFeatures: readonly {
  readonly name: string
  readonly minSupportedVersion: number
  readonly maxSupportedVersion: number
}[] = Array.from(knownFeatures, ([name, { min, max }]) => ({
  name,
  minSupportedVersion: min,
  maxSupportedVersion: max,
}))

/** The levels of metadata.version that changed the record formats. */
const changesOfRecords = [7, 8, 11, 13, 14, 15, 17, 23]

/** Whether a downgrade between two metadata.versions would lose metadata. */
export function losesMetadata(from: number, to: number): boolean {
  return changesOfRecords.some((level) => level > to && level <= from)
}

/** The features that a new cluster has, with their levels, at a metadata.version. */
export function firstFeatures(metadataVersion: number = metadataMax): ReadonlyMap<string, number> {
  const levels = new Map([['metadata.version', metadataVersion]])
  for (const [name, { since }] of knownFeatures) {
    for (const [level, version] of Object.entries(since))
      if (version <= metadataVersion) levels.set(name, Number(level))
  }
  return levels
}
