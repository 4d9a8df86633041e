// Virtual time.
// Found by `pnpm sim --shared-log`: a node that lacked the batches after its last chunk recorded the fork at that chunk.
import { cpSync } from 'node:fs'
import { systemClock } from '@quorate/base'
import { until } from '@quorate/testkit'
import t from 'tap'
import { exitSchema } from '../../src/features/archive/format/documents.ts'
import { exitName } from '../../src/features/archive/format/names.ts'
import { ArchiveObjects } from '../../src/features/archive/objects.ts'
import { openStore } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { lineageOf, write } from '../support/archive-copies.ts'
import { archived, archiving, contentsOf, MemoryBucket } from '../support/archiving.ts'
import { people } from '../support/people.ts'

const refuse = () => Promise.reject(new Error('refused'))

t.test(
  'a fork is recorded at the last shared point, also among the batches that a node has dropped',
  async (t) => {
    const { open, root, bucket, options, restored, skip } = archiving(t, { maxBacklogBytes: 1_000 }, {})
    await using original = await open()
    const archive = (user: string) => write(original, user).then(() => archived(original))
    await archive('first')
    await archive('second')
    const lineage = await lineageOf(original)
    const [head] = bucket.names('heads/') as [string]
    const earlierHead = bucket.objects.get(head)!
    await archive('last chunk')
    // With the earlier head, the copy's first chunk overlaps the original's last one, as a new leader's may.
    bucket.isAway = true
    bucket.objects.set(head, earlierHead)
    await write(original, 'shared')
    const [offset, shared] = [original.offset, await contentsOf(original)]
    cpSync(`${root}/store`, `${root}/copy`, { recursive: true })
    const view = Object.assign(new MemoryBucket(), { objects: bucket.objects })
    await using copy: Any = await openStore(people, {
      ...options,
      archive: { bucket: view },
      path: `${root}/copy`,
    } as Any)
    for (let row = 0; row < 10; row++) await write(original, `original ${row}`)
    for (let row = 0; row < 20; row++) await write(copy, `copy ${row}`)
    await archived(copy)

    bucket.isAway = false
    await until(async () => (skip(1_000), ![lineage, undefined].includes(await lineageOf(original))))
    await archived(original)

    for (const id of [lineage, await lineageOf(original)]) {
      t.strictSame(await restored({ lineage: id, until: offset }), shared)
      await t.rejects(restored({ lineage: id, until: offset + 1 }), {
        code: 'STORE_ARCHIVE_LINEAGES',
        details: { offset },
      })
    }
  },
)

t.test('a shared point restores although neither log knew that the other has it', async (t) => {
  const { open, root, bucket, options, restored, skip } = archiving(t, {}, {})
  await using original = await open()
  await write(original, 'first').then(() => archived(original))
  await write(original, 'last chunk').then(() => archived(original))
  const lineage = await lineageOf(original)
  // Only a base gets the next write.
  const put = bucket.put.bind(bucket)
  bucket.put = (name, bytes) => (name.startsWith('chunks/') ? refuse() : put(name, bytes))
  await write(original, 'shared')
  const [offset, shared] = [original.offset, await contentsOf(original)]
  skip(86_400_000)
  await until(() => bucket.names('bases/').length === 2)
  bucket.isAway = true
  // The copy starts from a snapshot, so it leaves a gap. No base of it shows the original which batches it has.
  await original.snapshot()
  cpSync(`${root}/store`, `${root}/copy`, { recursive: true })
  const view = Object.assign(new MemoryBucket(), { objects: bucket.objects })
  const putOfCopy = view.put.bind(view)
  view.put = (name, bytes) => (name.startsWith(`bases/${lineage}`) ? refuse() : putOfCopy(name, bytes))
  await using copy: Any = await openStore(people, {
    ...options,
    archive: { bucket: view },
    path: `${root}/copy`,
  } as Any)
  await write(original, 'original')
  const chunks = bucket.names('chunks/').length
  await until(() => write(copy, 'copy').then(() => bucket.names('chunks/').length > chunks))

  Object.assign(bucket, { isAway: false, put })
  const lineages = [lineage]
  for (const store of [original, copy]) {
    await until(async () => (skip(1_000), ![lineage, undefined].includes(await lineageOf(store))))
    lineages.push(await archived(store).then(() => lineageOf(store)))
  }

  for (const id of lineages) {
    t.strictSame(await restored({ lineage: id, until: offset }), shared)
    await t.rejects(restored({ lineage: id, until: offset + 1 }), {
      code: 'STORE_ARCHIVE_LINEAGES',
      details: { offset },
    })
  }

  // A third log has left too, and has no base that shows which batches it has.
  const objects = new ArchiveObjects({ bucket, clock: systemClock, signal: undefined })
  const exit = await objects.findJson(exitName(lineage, lineages[1]!), exitSchema)
  await objects.putJson(exitName(lineage, '0123456789ab'), exit!)
  await t.rejects(restored({ lineage, until: offset }), { code: 'STORE_ARCHIVE_LINEAGES' })
})
