import type { Image } from '@quorate/store'
import type { Token, tokens } from '../../state/tokens.ts'

/**
 * Returns the tokens that a principal may see: those that it owns, requested or may renew, and those that `mayDescribe` allows.
 *
 * @param owners - restricts the result to the tokens of these principals; all if undefined
 */
export function describeDelegationTokens(
  image: Image<{ readonly tokens: typeof tokens }>,
  requester: string,
  {
    owners,
    mayDescribe,
  }: {
    readonly owners?: readonly string[]
    readonly mayDescribe?: (token: Token) => boolean
  } = {},
): readonly Token[] {
  return Array.from(image.tokens).filter(
    (token) =>
      (owners === undefined || owners.some((owner) => isOf(token, owner))) &&
      (isOf(token, requester) || mayDescribe?.(token) === true),
  )
}

function isOf({ owner, requester, renewers }: Token, principal: string): boolean {
  return owner === principal || requester === principal || renewers.includes(principal)
}
