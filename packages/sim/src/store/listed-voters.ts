import type { NodeId, Voter } from '@quorate/raft'

/** The `voters` that `openStore` passes to Raft. The target of a copy lists only itself, with its `directoryId`, so that others can join it. */
export function listedVoters(ids: readonly NodeId[], directoryId?: string): Voter[] {
  const directory = directoryId === undefined ? {} : { directoryId }
  return ids.map((id) => Object.assign({ id, endpoints: { quorum: `${id}` } }, directory))
}
