import { again, command } from '@quorate/store/core'
import { tokens } from '../../state/tokens.ts'

/** Tokens deleted in one step. */
const inTurn = 1_000

/** Deletes expired tokens, which are already rejected. The active controller runs it every hour. */
export const sweepExpiredTokens = command(
  { tokens },
  {},
  (tx, _, { now }) => {
    const expired = [...tx.tokens.by('expirationTimestamp').range({ to: now, limit: inTurn })]
    for (const { tokenId } of expired) tx.tokens.delete(tokenId)
    return expired.length === inTurn ? again : undefined
  },
  { every: 3_600_000 },
)
