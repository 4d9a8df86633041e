import type { RaftTransport } from '../../src/index.ts'

/** Drops the directory from vote responses, so that the first record names voters by id alone, as those of release 0.13 do. */
export function withoutDirectories(transport: RaftTransport): RaftTransport {
  return {
    ...transport,
    async request(to, request, limits) {
      const response = await transport.request(to, request, limits)
      if (response.type !== 'vote') return response
      const { directoryId: _, voterIds: __, ...rest } = response
      return rest
    },
  }
}

/** Grants every vote and does nothing else, so that the log names this voter by id alone. @returns a function that stops it */
export function voteWithoutDirectory(transport: RaftTransport): () => void {
  return transport.serve(({ type, epoch }) =>
    type === 'vote' ? Promise.resolve({ type, epoch, granted: true }) : new Promise(() => undefined),
  )
}
