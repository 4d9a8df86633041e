import { command, refuse } from '@quorate/store/core'
import { z } from 'zod'
import { features } from '../../state/features.ts'
import { randomUuid } from '../../random-uuid.ts'
import type { Settings } from '../settings.ts'
import { refusalOfTokens } from './refusal-of-tokens.ts'
import { tokenHmac, tokens } from '../../state/tokens.ts'

/**
 * Creates a delegation token for its owner. The caller must check that the requester may create tokens for other owners.
 *
 * Refuses with DELEGATION_TOKEN_AUTH_DISABLED, UNSUPPORTED_VERSION, INVALID_PRINCIPAL_TYPE (a renewer is not a user).
 */
export const createDelegationToken = (settings: Settings) =>
  command(
    { tokens, features },
    {
      /** Type and name, as in `User:alice`. */
      requester: z.string(),
      /** @default the requester */
      owner: z.string().optional(),
      renewers: z.array(z.string()).max(1_000).default([]),
      /** A value below 1 means the maximum lifetime. */
      maxLifetimeMs: z.int().default(-1),
    },
    (tx, { requester, owner = requester, renewers, maxLifetimeMs }, at) => {
      const { now } = at
      const refusal = refusalOfTokens(tx, settings)
      if (refusal !== undefined) return refusal
      if (!renewers.every((renewer) => renewer.startsWith('User:')))
        return refuse('INVALID_PRINCIPAL_TYPE', { message: 'a renewer must be a User principal' })
      const longest = settings.tokenMaxLifetimeMs
      const maxTimestamp = now + (maxLifetimeMs > 0 ? Math.min(maxLifetimeMs, longest) : longest)
      const expirationTimestamp = Math.min(maxTimestamp, now + settings.tokenRenewPeriodMs)
      const tokenId = randomUuid(at)
      const token = {
        tokenId,
        owner,
        requester,
        renewers,
        issueTimestamp: now,
        maxTimestamp,
        expirationTimestamp,
      }
      tx.tokens.set(token)
      return { ...token, hmac: tokenHmac(settings.tokenSecret, tokenId) }
    },
  )
