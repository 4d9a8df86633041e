import type { Settings } from '../settings.ts'
import { createDelegationToken } from './create-delegation-token.ts'
import { expireDelegationToken, renewDelegationToken } from './renew-delegation-token.ts'
import { sweepExpiredTokens } from './sweep-expired-tokens.ts'
import { tokenIds, tokens } from '../../state/tokens.ts'

/** The delegation token table and its commands. */
export const tokenParts = (settings: Settings) => ({
  tokens,
  tokenIds,
  createDelegationToken: createDelegationToken(settings),
  renewDelegationToken: renewDelegationToken(settings),
  expireDelegationToken: expireDelegationToken(settings),
  sweepExpiredTokens,
})
