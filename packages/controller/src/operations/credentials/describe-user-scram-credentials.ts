import { type Failure, failure, repeated } from '../../failure.ts'
import type { CredentialsImage } from '../../state/credentials.ts'

/** A user's SCRAM mechanisms, without secrets. */
export interface DescribedUser {
  readonly user: string
  readonly credentials: readonly { readonly mechanism: number; readonly iterations: number }[]
}

/**
 * Describes users' SCRAM credentials, without secrets. A named user without credentials has a failure.
 *
 * @param users - all users with credentials if none is named
 */
export function describeUserScramCredentials(
  { credentials }: CredentialsImage,
  users: readonly string[] = [],
): readonly (DescribedUser & Partial<Failure>)[] {
  const wanted = new Set(users.length > 0 ? users : Array.from(credentials, ({ name }) => name))
  const twice = repeated(users)
  return Array.from(wanted, (user) => {
    if (twice.has(user))
      return { user, credentials: [], ...failure('DUPLICATE_RESOURCE', 'the user is named more than once') }
    const own = Array.from(credentials.prefix([user]), ({ mechanism, iterations }) => ({
      mechanism,
      iterations,
    }))
    const wrong = own.length > 0 ? undefined : failure('RESOURCE_NOT_FOUND', 'the user has no credentials')
    return { user, credentials: own, ...wrong }
  })
}
