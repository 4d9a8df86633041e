import { createHmac } from 'node:crypto'
import { memory, table, type Row, type Tx } from '@quorate/store/core'
import { z } from 'zod'

/**
 * KRaft's DelegationTokenRecord. Deleting a row is its RemoveDelegationTokenRecord. The token's HMAC is not stored: controllers
 * and brokers derive it from the id and their shared secret.
 */
export const tokens = table(
  10,
  {
    tokenId: z.string(),
    /** The principal whose permissions the token grants, as in `User:alice`. */
    owner: z.string(),
    /** The principal that requested the token. */
    requester: z.string(),
    /** Principals other than the owner that may renew it. */
    renewers: z.array(z.string()),
    issueTimestamp: z.int(),
    /** The time beyond which it cannot be renewed. */
    maxTimestamp: z.int(),
    expirationTimestamp: z.int(),
  },
  { key: 'tokenId', index: ['expirationTimestamp'] },
)
/** A delegation token, without its HMAC. */
export type Token = Row<typeof tokens.fields>

/** The secret of a token: the HMAC-SHA-512 of its id. */
export function tokenHmac(secret: string, tokenId: string): Uint8Array<ArrayBuffer> {
  return new Uint8Array(createHmac('sha512', secret).update(tokenId).digest())
}

/** The leader's cache of token ids by HMAC. */
export const tokenIds = memory({ tokens }, () => new Map<string, string>())

/** The token with this HMAC; undefined if there is none. */
export function tokenOf(
  tx: Tx<{ tokens: typeof tokens; tokenIds: typeof tokenIds }>,
  secret: string,
  hmac: Uint8Array,
): Token | undefined {
  const shown = Buffer.from(hmac).toString('base64')
  const known = tx.tokenIds.get(shown)
  if (known !== undefined) return tx.tokens.get(known)
  // Most of them may be gone.
  if (tx.tokenIds.size > 2 * tx.tokens.size + 1_000) tx.tokenIds.clear()
  const worked = new Set(tx.tokenIds.values())
  for (const { tokenId } of tx.tokens) {
    if (!worked.has(tokenId))
      tx.tokenIds.set(Buffer.from(tokenHmac(secret, tokenId)).toString('base64'), tokenId)
  }
  const found = tx.tokenIds.get(shown)
  return found === undefined ? undefined : tx.tokens.get(found)
}
