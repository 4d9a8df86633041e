import { fields, integer, list } from '@quorate/base'
import { defineApi } from './api.ts'
import type { Api } from './api.ts'
import { RpcError } from './errors.ts'

/** The versions of one API that a peer serves, both ends included. */
export interface VersionRange {
  readonly key: number
  readonly min: number
  readonly max: number
}

const version = integer(0)

/**
 * The first request on every connection, which lists the served APIs and versions (Kafka's ApiVersions, key 18).
 *
 * Version 0 is served in every release, so that any two peers can negotiate.
 */
export const apiVersions = defineApi({
  key: 18,
  name: 'api-versions',
  maxValues: 100,
  versions: [
    {
      request: fields({}),
      response: fields({ apis: list(fields({ key: version, min: version, max: version }), { max: 1_000 }) }),
    },
  ],
})

/** The versions of `api` that this side supports. */
export function rangeOf(api: Api): VersionRange {
  const min = api.minVersion ?? 0
  return { key: api.key, min, max: min + api.versions.length - 1 }
}

/**
 * The highest version that both sides support.
 *
 * @param theirs the peer's range for the key of `api`, if any
 * @throws RPC_UNKNOWN_API, RPC_UNSUPPORTED_VERSION
 */
export function commonVersion(api: Api, theirs: VersionRange | undefined): number {
  const ours = rangeOf(api)
  if (theirs === undefined) {
    throw new RpcError('RPC_UNKNOWN_API', `the peer does not serve ${api.name} (key ${api.key})`, {
      apiKey: api.key,
    })
  }
  const highest = Math.min(ours.max, theirs.max)
  if (highest < ours.min || highest < theirs.min) {
    throw new RpcError(
      'RPC_UNSUPPORTED_VERSION',
      `${api.name}: this side supports versions ${ours.min} to ${ours.max}, the peer ${theirs.min} to ${theirs.max}`,
      { apiKey: api.key, ours, theirs },
    )
  }
  return highest
}
