import { refuse, type Tx } from '@quorate/store/core'
import type { features } from '../../state/features.ts'
import type { Settings } from '../settings.ts'

/** The first metadata.version with delegation tokens. */
const knownSince = 14

/** The refusal of any token operation while tokens are unavailable. */
export function refusalOfTokens(tx: Tx<{ features: typeof features }>, { tokenSecret }: Settings) {
  if (tokenSecret === '')
    return refuse('DELEGATION_TOKEN_AUTH_DISABLED', {
      message: 'delegation tokens are disabled: the controllers have no token secret',
    })
  if ((tx.features.get('metadata.version')?.featureLevel ?? 0) < knownSince)
    return refuse('UNSUPPORTED_VERSION', {
      message: `delegation tokens require metadata.version ${knownSince} or higher`,
    })
  return undefined
}
