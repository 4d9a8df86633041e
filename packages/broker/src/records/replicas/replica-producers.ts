import type { Replicas } from './replicas.ts'

/** The key of a variant of `producers` that does not need leadership. It is not part of {@link Replicas}. */
export const producersOfAnyReplica = Symbol('producersOfAnyReplica')

/** What a broker's own `replicas` have beside their public methods. */
export interface WithReplicaProducers {
  readonly [producersOfAnyReplica]?: Replicas['producers']
}

/**
 * Lists the producers of a partition as `replicas.producers` does, but also from a replica that does not lead.
 *
 * @internal
 */
export function replicaProducers(
  replicas: Replicas & WithReplicaProducers,
  request: Parameters<Replicas['producers']>[0],
): ReturnType<Replicas['producers']> {
  return replicas[producersOfAnyReplica]?.(request) ?? replicas.producers(request)
}
