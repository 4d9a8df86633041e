import type { Random } from '@quorate/base'

/** A leader's entries have ids up to this, and those of other writers have higher ones. Part of the format. */
const maxLeaderId = 2 ** 52

/** The id of an entry that its writer appends as the leader, or in order to lead. */
export function newLeaderEntryId(random: Random): number {
  return 1 + Math.floor(random() * maxLeaderId)
}

/** The id of an entry that any node may append: a mark, or the batch of a caller's transaction. */
export function newGuestEntryId(random: Random): number {
  return maxLeaderId + 1 + Math.floor(random() * (maxLeaderId - 1))
}

/** In an entry that a release up to 0.6 has stored, the batch of a caller's transaction has a leader's id. */
export function isGuestEntryId(id: number): boolean {
  return id > maxLeaderId
}
