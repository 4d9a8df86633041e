import type { NodeId, Voter } from '../../messages.ts'

/**
 * The highest value that a majority of `voters` has reached. `own` is the value of the voter `self`, `of` returns that of a
 * fetching replica, and `none`, the lowest value, is used for a voter without progress.
 */
export function heldByMajority<Progress extends Disk>(
  voters: readonly Voter[],
  { self, progress }: { readonly self: Voter | undefined; readonly progress: ReadonlyMap<NodeId, Progress> },
  {
    own,
    of,
    none,
  }: { readonly own: number; readonly of: (progress: Progress) => number; readonly none: number },
): number {
  const reached = voters.map((voter) => {
    if (voter === self) return own
    const known = progress.get(voter.id)
    return known !== undefined && isDiskOf(voter, known) ? of(known) : none
  })
  // This runs for every acknowledgement, and sorting allocates a kilobyte.
  let held = none
  for (let candidate = 0; candidate < reached.length; candidate += 1) {
    const value = reached[candidate]!
    let holders = 0
    for (let voter = 0; voter < reached.length; voter += 1) if (reached[voter]! >= value) holders += 1
    if (value > held && holders >= majority(voters)) held = value
  }
  return held
}

/** The disk that a node runs on. */
export interface Disk {
  readonly directoryId: string
  /** It was formatted to join an existing quorum. */
  readonly isJoiner: boolean
}

/**
 * Whether `disk` belongs to `voter`. A bootstrap voter whose directory is unknown is matched by id alone. A disk that joined
 * later does not match it: it replaces the original disk, and does not know that disk's votes.
 */
export function isDiskOf(voter: Voter, { directoryId, isJoiner }: Disk): boolean {
  return voter.directoryId === undefined ? !isJoiner : voter.directoryId === directoryId
}

/** The voter that the node `id` on this disk is, if it is one (KIP-853: a replaced disk is another replica). */
export function findVoter(voters: readonly Voter[], id: NodeId, disk: Disk): Voter | undefined {
  const voter = voters.find((candidate) => candidate.id === id)
  return voter !== undefined && isDiskOf(voter, disk) ? voter : undefined
}

/** `voter`, now that its directory is known. */
export function inDirectory(voter: Voter, directoryId: string): Voter {
  return { ...voter, directoryId }
}

/** How many voters make a majority. */
export function majority(voters: readonly Voter[]): number {
  return Math.floor(voters.length / 2) + 1
}

/** `voters` and one more, ascending by id. */
export function withVoter(voters: readonly Voter[], added: Voter): readonly Voter[] {
  return [...voters, added].toSorted((a, b) => a.id - b.id)
}

/** `voters` without the one that has this id. */
export function withoutVoter(voters: readonly Voter[], id: NodeId): readonly Voter[] {
  return voters.filter((voter) => voter.id !== id)
}
