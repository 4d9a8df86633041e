const mebibyte = 1024 * 1024

/**
 * The limits of a KIP-848 group. They keep the records of one heartbeat within a batch of 7 MiB. At worst these are all targets
 * (22 bytes for each partition, and `keyBytes`), one current assignment (1.3 MB), and two lists of names. With smaller batches,
 * `nameBytes`, `partitions` and `keyBytes` are `fitted`.
 */
export const limits = {
  /** Characters of a member id, instance id or rack id. */
  idLength: 255,
  /** The names that one member lists, or that one regular expression matches; see {@link bytesOfNames}. */
  nameBytes: mebibyte,
  topics: 20_000,
  partitions: 100_000,
  /** Topics, summed over the distinct subscriptions. */
  subscriptionEntries: 250_000,
  regexes: 100,
  /** The group id and the member id, for every member. */
  keyBytes: 1.5 * mebibyte,
  /** The profiles of all members. */
  profileBytes: 32 * mebibyte,
} as const

/** The size of a list of names in a record, at most. */
export function bytesOfNames(names: readonly string[]): number {
  return names.reduce((sum, name) => sum + Buffer.byteLength(name) + 3, 0)
}
