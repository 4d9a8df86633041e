import { given } from '@quorate/store'
import t from 'tap'
import { AclOperation, PatternType, Permission, ResourceType } from '../../src/state/acl.ts'
import { acls } from '../../src/state/acls.ts'
import { Authorizer } from '../../src/operations/acls/authorizer.ts'
import { compareDecisions } from './decisions.ts'

const { read, write, describe, all } = AclOperation
const alice = { principal: 'User:alice', host: '10.0.0.1' }
const onTopics = {
  resourceType: ResourceType.topic,
  patternType: PatternType.literal as number,
  principal: 'User:alice',
  host: '*',
  operation: read as number,
  permissionType: Permission.allow as number,
}

const authorizer = new Authorizer()

/** An image with these entries. */
type Entry = Partial<typeof onTopics> & { readonly resourceName: string }
const imageOf = (...entries: readonly Entry[]) =>
  given(
    { acls },
    entries.map((entry, i) => ({ type: 'acls', set: { id: String(i), ...onTopics, ...entry } }) as const),
  ).image

t.test('decisions are those of a table with the rules, in random cases', async (t) => {
  const { allowed, denied } = compareDecisions(10_000, 7)
  t.ok(allowed > 1_000 && denied > 1_000, 'both are there')
})

t.test('one entry that denies is stronger than all that allow', async (t) => {
  const image = imageOf(
    { resourceName: 'orders', operation: all },
    {
      resourceName: 'ord',
      patternType: PatternType.prefixed,
      permissionType: Permission.deny,
      operation: write,
    },
  )
  const may = (operation: number): boolean =>
    authorizer.isAllowed(image, alice, {
      operation,
      resourceType: ResourceType.topic,
      resourceName: 'orders',
    })
  t.equal(may(read), true)
  t.equal(may(write), false)
  t.equal(may(describe), true, 'whoever may not write may still know of it')
})

t.test('a principal may write to some topic unless all its grants are denied', async (t) => {
  const may = (...entries: readonly Entry[]): boolean =>
    authorizer.isAllowedSomewhere(imageOf(...entries), alice, {
      operation: write,
      resourceType: ResourceType.topic,
    })
  const allowed = { resourceName: 'orders', operation: write }
  const denied = { ...allowed, permissionType: Permission.deny }
  t.equal(may(), false)
  t.equal(may(allowed), true)
  t.equal(may(allowed, denied), false)
  t.equal(may({ ...allowed, patternType: PatternType.prefixed }, denied), true, 'others begin so too')
  t.equal(may(allowed, { ...denied, resourceName: 'o', patternType: PatternType.prefixed }), false)
  t.equal(may({ ...allowed, resourceName: '*' }, denied), true)
  t.equal(may(allowed, { ...denied, resourceName: '*' }), false)
})

t.test('what is denied for all names is denied for names that begin with a star', async (t) => {
  const image = imageOf(
    { resourceName: '*a' },
    { resourceName: '*', permissionType: Permission.deny, principal: 'User:*' },
  )
  t.equal(authorizer.isAllowed(image, alice, { ...onTopics, resourceName: '*a' }), false)
})

t.test('of many entries only those are looked at that may matter', async (t) => {
  const others = Array.from({ length: 5_000 }, (_, i) => ({
    resourceName: i % 2 === 0 ? 'orders' : `orders-${i}`,
    principal: `User:${i}`,
  }))
  const image = imageOf(...others, { resourceName: 'ord', patternType: PatternType.prefixed })
  let looks = 0
  const counted = <Row>(rows: Iterable<Row>): Iterable<Row> => ({
    *[Symbol.iterator]() {
      for (const row of rows) {
        looks += 1
        yield row
      }
    },
  })
  const by = (index: Parameters<typeof image.acls.by>[0]) => {
    const entries = image.acls.by(index)
    return {
      range: (range: never) => counted(entries.range(range)),
      prefix: (prefix: never) => counted(entries.prefix(prefix)),
    }
  }
  const watched = { acls: { by } } as unknown as typeof image
  const action = { ...onTopics, resourceName: 'orders-7000' }
  t.equal(authorizer.isAllowed(watched, alice, action), true)
  t.ok(looks < 5, `${looks} entries`)
  looks = 0
  t.equal(authorizer.isAllowed(watched, alice, action), true)
  t.equal(looks, 0, 'what was asked before is remembered')
})
