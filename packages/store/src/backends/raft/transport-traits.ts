import type { RaftTransport } from '@quorate/raft'

type Traits = Required<Omit<RaftTransport, 'request' | 'serve' | 'meet'>>

/** What `transport` states about itself, which every wrapper must pass on. A new flag does not compile until it is listed here. */
export function traitsOf(transport: RaftTransport): Traits {
  const { maxFrameBytes, carriesBatchParts, carriesReadVoter, carriesFetchStreams } = transport
  return { maxFrameBytes, carriesBatchParts, carriesReadVoter, carriesFetchStreams }
}
