/**
 * A rule of your own for new topics, asked when nothing else is wrong with one (KIP-108). It runs inside the decision, and so cannot
 * wait for anything.
 *
 * @returns why the topic is refused, with POLICY_VIOLATION; undefined: it is not
 */
export type CreateTopicPolicy = (topic: {
  readonly name: string
  /** The replicas of each partition, whether they were given or chosen. */
  readonly assignments: readonly (readonly number[])[]
  readonly configs: ReadonlyMap<string, string | null>
}) => string | undefined

/**
 * A rule of your own for configs that change, those of a new topic included (KIP-133). It is asked as {@link CreateTopicPolicy} is.
 *
 * @returns why the change is refused, with POLICY_VIOLATION; undefined: it is not
 */
export type AlterConfigPolicy = (change: {
  /** One of `ConfigResource`. */
  readonly resourceType: number
  readonly resourceName: string
  /** What becomes of each config that changes; null: it goes, also where `legacyAlterConfigs` does not name it. */
  readonly configs: ReadonlyMap<string, string | null>
}) => string | undefined
