/**
 * A custom rule for new topics, called after all other checks have passed (KIP-108). It runs inside the command and must be
 * synchronous.
 *
 * @returns the reason to refuse the topic with POLICY_VIOLATION, or undefined to accept it
 */
export type CreateTopicPolicy = (topic: {
  readonly name: string
  /** The replicas of each partition, whether given or placed automatically. */
  readonly assignments: readonly (readonly number[])[]
  readonly configs: ReadonlyMap<string, string | null>
}) => string | undefined

/**
 * A custom rule for config changes, including a new topic's configs (KIP-133). It is called like {@link CreateTopicPolicy}.
 *
 * @returns the reason to refuse the change with POLICY_VIOLATION, or undefined to accept it
 */
export type AlterConfigPolicy = (change: {
  /** One of `ConfigResource`. */
  readonly resourceType: number
  readonly resourceName: string
  /** The new value of each changed config; null for a deleted one, including those that `legacyAlterConfigs` omits. */
  readonly configs: ReadonlyMap<string, string | null>
}) => string | undefined
