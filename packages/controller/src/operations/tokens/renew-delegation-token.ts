import { command, refuse } from '@quorate/store/core'
import { z } from 'zod'
import { features } from '../../state/features.ts'
import type { Settings } from '../settings.ts'
import { refusalOfTokens } from './refusal-of-tokens.ts'
import { type Token, tokenIds, tokenOf, tokens } from '../../state/tokens.ts'

const request = {
  /** The token's HMAC. */
  hmac: z.instanceof(Uint8Array),
  /** Type and name, as in `User:alice`. */
  requester: z.string(),
}

/**
 * Extends a token that has not expired, at the request of its owner or a renewer.
 *
 * Refuses with DELEGATION_TOKEN_AUTH_DISABLED, UNSUPPORTED_VERSION, DELEGATION_TOKEN_NOT_FOUND, DELEGATION_TOKEN_EXPIRED,
 * DELEGATION_TOKEN_OWNER_MISMATCH.
 */
export const renewDelegationToken = (settings: Settings) =>
  command(
    { tokens, tokenIds, features },
    {
      ...request,
      /** Milliseconds from now. A value below 1 means the longest allowed period. */
      renewPeriodMs: z.int().default(-1),
    },
    (tx, { hmac, requester, renewPeriodMs }, { now }) => {
      const refusal = refusalOfTokens(tx, settings)
      if (refusal !== undefined) return refusal
      const token = tokenOf(tx, settings.tokenSecret, hmac)
      if (token === undefined) return refuse('DELEGATION_TOKEN_NOT_FOUND')
      if (isExpired(token, now)) return refuse('DELEGATION_TOKEN_EXPIRED')
      if (!mayRenew(token, requester)) return refuse('DELEGATION_TOKEN_OWNER_MISMATCH')
      const longest = settings.tokenRenewPeriodMs
      const period = renewPeriodMs > 0 ? Math.min(renewPeriodMs, longest) : longest
      const expirationTimestamp = Math.min(token.maxTimestamp, now + period)
      tx.tokens.patch(token.tokenId, { expirationTimestamp })
      return { expirationTimestamp }
    },
  )

/**
 * Expires a token, immediately or after a period, at the request of its owner or a renewer.
 *
 * Refuses with the same codes as {@link renewDelegationToken}.
 */
export const expireDelegationToken = (settings: Settings) =>
  command(
    { tokens, tokenIds, features },
    {
      ...request,
      /** Milliseconds from now. A negative value expires the token immediately. */
      expiryTimePeriodMs: z.int().default(-1),
    },
    (tx, { hmac, requester, expiryTimePeriodMs }, { now }) => {
      const refusal = refusalOfTokens(tx, settings)
      if (refusal !== undefined) return refusal
      const token = tokenOf(tx, settings.tokenSecret, hmac)
      if (token === undefined) return refuse('DELEGATION_TOKEN_NOT_FOUND')
      if (!mayRenew(token, requester)) return refuse('DELEGATION_TOKEN_OWNER_MISMATCH')
      if (expiryTimePeriodMs < 0) {
        tx.tokens.delete(token.tokenId)
        return { expirationTimestamp: now }
      }
      if (isExpired(token, now)) return refuse('DELEGATION_TOKEN_EXPIRED')
      const expirationTimestamp = Math.min(token.maxTimestamp, now + expiryTimePeriodMs)
      tx.tokens.patch(token.tokenId, { expirationTimestamp })
      return { expirationTimestamp }
    },
  )

function isExpired({ maxTimestamp, expirationTimestamp }: Token, now: number): boolean {
  return Math.min(maxTimestamp, expirationTimestamp) < now
}

function mayRenew({ owner, renewers }: Token, principal: string): boolean {
  return owner === principal || renewers.includes(principal)
}
