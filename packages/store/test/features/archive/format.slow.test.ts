import { join } from 'node:path'
import t from 'tap'
import {
  claimOrDoubtSchema,
  decodeChunk,
  encodeChunk,
  exitSchema,
  manifestSchema,
} from '../../../src/features/archive/format/documents.ts'
import { unseal } from '../../../src/features/archive/format/envelope.ts'
import { describeArchive, directoryBucket, restoreStore } from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { linesOf, people } from '../../support/people.ts'
import { inside } from '../../support/inside.ts'

// A base has the first note. Chunks have a payment, a second note, and the erasure of ann.
const fixture = join(import.meta.dirname, '../../fixtures/archive-1')

for (const [name, access] of Object.entries({ plain: {}, encrypted: { key: new Uint8Array(32).fill(1) } }))
  t.test(
    `the ${name} archive of version 1 is restored, and its chunks are written as they were`,
    async (t) => {
      const [root, bucket] = [t.testdir(), directoryBucket(join(fixture, name))]
      const linesAt = async (point: object, path: string) => {
        await using store = await restoreStore(
          people,
          { bucket, ...access, ...point },
          { path: join(root, path) },
        )
        return await linesOf(store.events({}))
      }
      t.same(await linesAt({}, 'end'), ['3 nobody 5', '4 bob b', '5'])
      t.same(await linesAt({ until: 3, erasures: 'undo' }, 'early'), ['1 ann a', '3 ann 5'])
      const [chunk] = (await Array.fromAsync(bucket.list('chunks/'))).slice(-1)
      const contents = unseal(chunk!, (await bucket.get(chunk!))!, 'key' in access ? access.key : undefined)
      t.same(Buffer.from(encodeChunk(decodeChunk(contents))), Buffer.from(contents))
    },
  )

// A store and its copy share the row `shared`. Each has written its own name to that lineage, and has left it.
t.test('a fork in layout 2 is restored', async (t) => {
  const root = t.testdir()
  const bucket = directoryBucket(join(fixture, '../archive-2'))
  const [shared, ...others] = await describeArchive({ bucket })
  const usersOf = async (lineage: string) => {
    await using store = await restoreStore(people, { bucket, lineage }, { path: join(root, lineage) })
    return [...store.image.profiles]
      .map(({ user }) => user)
      .toSorted()
      .join()
  }
  const users = [await usersOf(others[0]!.id), await usersOf(others[1]!.id)]
  t.same(users.toSorted(), ['copy,shared', 'original,shared'])
  await t.rejects(usersOf(shared!.id), {
    code: 'STORE_ARCHIVE_LINEAGES',
    details: { offset: 3, lineages: { length: 3 } },
  })
  for (const [folder, schema] of [
    ['claims/', claimOrDoubtSchema],
    ['exits/', exitSchema],
  ] as const)
    for await (const name of bucket.list(folder)) {
      const stored = JSON.parse(Buffer.from(unseal(name, (await bucket.get(name))!, undefined)).toString())
      t.strictSame(schema.parse(stored), stored)
    }
})

// The first base has the row `shared`. A copy has archived the row `copy`, and the original has then written a base after a gap.
t.test('the spans of layout 3 show a fork that a gap hides', async (t) => {
  const [root, bucket] = [t.testdir(), directoryBucket(join(fixture, '../archive-3'))]
  const usersAt = async (until: number) => {
    await using store = await restoreStore(people, { bucket, until }, { path: join(root, `${until}`) })
    return [...store.image.profiles].map(({ user }) => user).toSorted()
  }
  t.same(await usersAt(2), ['shared'])
  await t.rejects(usersAt(3), { code: 'STORE_ARCHIVE_LINEAGES', details: { offset: 2 } })
  t.same(await usersAt(4), ['original 0', 'original 1', 'shared'])
  for await (const name of bucket.list('bases/')) {
    const stored = JSON.parse(Buffer.from(unseal(name, (await bucket.get(name))!, undefined)).toString())
    t.strictSame(manifestSchema.parse(stored), stored)
  }
})

// The first lineage ends at offset 2. The store has then written offset 3, and has been advanced and backed up.
t.test('an exit of layout 4 and a snapshot have the offset before a jump', async (t) => {
  const root = t.testdir()
  const bucket = directoryBucket(join(fixture, '../archive-4/bucket'))
  const [exit] = await Array.fromAsync(bucket.list('exits/'))
  await t.rejects(
    restoreStore(people, { bucket, lineage: exit!.split('/')[1]! }, { path: join(root, 'archive') }),
    {
      code: 'STORE_ARCHIVE_GAP',
      message: /ends at offset 2, but .* reached offset 3/,
    },
  )
  const backup = join(fixture, '../archive-4/advanced.backup')
  await using store: Any = await restoreStore(people, backup, { path: join(root, 'backup') })
  t.equal(inside(store).replicated().sessions.restoredFrom, 3)
})
