import assert from 'node:assert/strict'
import { seededRandom } from '@quorate/base/testing'
import { given } from '@quorate/store'
import { acls } from '../../src/state/acls.ts'
import { Authorizer } from '../../src/operations/acls/authorizer.ts'
import { modelAuthorize, randomAcl, randomQuestion } from './authorizer-model.ts'

/** How many were decided, by what came of it. */
export interface Decisions {
  allowed: number
  denied: number
}

const questionsForEntries = 200

/** Has random questions decided by an `Authorizer` and by the model. @throws AssertionError: they differ */
export function compareDecisions(cases: number, seed: number): Decisions {
  const random = seededRandom(seed)
  const decisions = { allowed: 0, denied: 0 }
  for (let left = cases; left > 0; left -= questionsForEntries) {
    const entries = Array.from({ length: random.upTo(25) }, () => randomAcl(random))
    const records = entries.map((acl, i) => ({ type: 'acls', set: { id: String(i), ...acl } }) as const)
    const { image } = given({ acls }, records)
    const options = {
      superUsers: random.chance(0.1) ? ['User:bob'] : [],
      allowIfNoAcl: random.chance(0.3),
    }
    const authorizer = new Authorizer(options)
    for (let i = 0; i < Math.min(left, questionsForEntries); i += 1) {
      const [caller, action] = randomQuestion(random)
      const isAllowed = authorizer.isAllowed(image, caller, action)
      const expected = modelAuthorize(entries, caller, action, options)
      if (isAllowed !== expected)
        assert.fail(JSON.stringify({ seed, entries, caller, action, options, isAllowed }))
      decisions[isAllowed ? 'allowed' : 'denied'] += 1
    }
  }
  return decisions
}
