import type { Api, ApiVersion } from '@quorate/transport'

/** Defines an API whose schemas are built on first use, so that importing the package does not pay for them. */
export function lazyApi<Request, Response>(api: {
  readonly key: number
  readonly name: string
  readonly versions: () => readonly ApiVersion<Request, Response>[]
}): Api<Request, Response> {
  let versions: readonly ApiVersion<Request, Response>[] | undefined
  return {
    key: api.key,
    name: api.name,
    get versions() {
      return (versions ??= api.versions())
    },
  }
}
