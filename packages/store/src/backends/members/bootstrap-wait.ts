import type { RaftStatus } from '@quorate/raft'

/** Why there is no leader, if a new quorum has a majority and waits for the other voters. */
export function bootstrapWait({ awaitedVoters }: RaftStatus): string | undefined {
  if (awaitedVoters === undefined) return undefined
  const voters = awaitedVoters.map((id) => `voter ${id}`).join(' and ')
  return `the new quorum waits for ${voters}; start every voter, or, without \`waitForPeers\`, keep a majority running for ten election timeouts`
}
