import { Refusal } from '@quorate/store'
import type { Operation, World } from '../operation.ts'
import type { OurController } from '../our-controller.ts'

const users = ['alice', 'bob', 'carol']
/** The last token of each user; Kafka's oracle knows its own by `@alice`. */
const last = new WeakMap<OurController, Map<string, Uint8Array>>()

/** What a request says of a token that is there, and who asks. */
function randomToken({ random }: World) {
  return { principal: `User:${random.pick([...users, 'ANONYMOUS'])}`, hmac: `@${random.pick(users)}` }
}

interface TokenRequest {
  readonly principal: string
  readonly hmac: string
}

/** Asks ours for the same token. */
function answered(
  controller: OurController,
  command: string,
  { principal, hmac, ...rest }: TokenRequest,
): object {
  const answer = controller.run(command, {
    ...rest,
    requester: principal,
    hmac: last.get(controller)?.get(hmac.slice(1)) ?? new Uint8Array(1),
  })
  return answer instanceof Refusal
    ? { errorCode: answer.code, expiryTimestampMs: 0 }
    : {
        errorCode: 'NONE',
        expiryTimestampMs: (answer as { expirationTimestamp: number }).expirationTimestamp,
      }
}

interface Creation {
  readonly principal: string
  readonly ownerPrincipalName: string | null
  readonly renewers: readonly { readonly principalType: string; readonly principalName: string }[]
  readonly maxLifetimeMs: number
}

export const createDelegationToken: Operation = {
  request({ random }): Creation & { ownerPrincipalType: string | null } {
    const isForOther = random.chance(0.3)
    return {
      // Only who may do everything may do it for others.
      principal: `User:${isForOther ? 'ANONYMOUS' : random.pick(users)}`,
      ownerPrincipalType: isForOther ? 'User' : null,
      ownerPrincipalName: isForOther ? random.pick(users) : null,
      renewers: random
        .shuffled(users)
        .slice(0, random.upTo(3))
        .map((principalName) => ({ principalType: random.chance(0.1) ? 'Group' : 'User', principalName })),
      maxLifetimeMs: random.pick([-1, 0, 5_000, 100_000, 1e12]),
    }
  },
  ours(controller, { principal, ownerPrincipalName, renewers, maxLifetimeMs }: Creation) {
    const owner = ownerPrincipalName === null ? principal : `User:${ownerPrincipalName}`
    const answer = controller.run('createDelegationToken', {
      requester: principal,
      owner,
      renewers: renewers.map(({ principalType, principalName }) => `${principalType}:${principalName}`),
      maxLifetimeMs,
    })
    const people = {
      principalType: 'User',
      principalName: owner.slice('User:'.length),
      tokenRequesterPrincipalType: 'User',
      tokenRequesterPrincipalName: principal.slice('User:'.length),
    }
    const own = last.getOrInsertComputed(controller, () => new Map())
    if (answer instanceof Refusal) {
      own.delete(people.principalName)
      const nothing = { issueTimestampMs: 0, expiryTimestampMs: 0, maxTimestampMs: 0, tokenId: '' }
      return { errorCode: answer.code, ...people, ...nothing }
    }
    const token = answer as { hmac: Uint8Array; tokenId: string } & Readonly<Record<string, number>>
    own.set(people.principalName, token.hmac)
    return {
      errorCode: 'NONE',
      ...people,
      issueTimestampMs: token['issueTimestamp'],
      expiryTimestampMs: token['expirationTimestamp'],
      maxTimestampMs: token['maxTimestamp'],
      tokenId: token.tokenId,
    }
  },
}

export const renewDelegationToken: Operation = {
  request: (world) => ({ ...randomToken(world), renewPeriodMs: world.random.pick([-1, 3_000, 1e12]) }),
  ours: (controller, request: TokenRequest) => answered(controller, 'renewDelegationToken', request),
}

export const expireDelegationToken: Operation = {
  request: (world) => ({
    ...randomToken(world),
    expiryTimePeriodMs: world.random.pick([-1, 0, 3_000, 1e12]),
  }),
  ours: (controller, request: TokenRequest) => answered(controller, 'expireDelegationToken', request),
}
