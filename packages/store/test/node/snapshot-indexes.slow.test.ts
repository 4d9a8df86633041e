// Virtual time.
import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { z } from 'zod'
import { command, migration, openStore, table } from '../../src/index.ts'
import { inMemory } from '../support/versions.ts'

const fields = { bucket: z.string(), key: z.string(), etag: z.string(), mtime: z.date(), note: z.string() }
const options = { key: ['bucket', 'key'], index: [['bucket', 'mtime']], unique: ['etag'] } as const

for (const migrations of [[], [migration(fields, (row) => row)]]) {
  const objects = table(1, fields, { ...options, migrations })
  const put = command({ objects }, { rows: z.array(z.object(fields)) }, (tx, { rows }) => {
    for (const row of rows) tx.objects.set(row)
  })

  t.test(
    `indexes hold the latest rows after a start from a snapshot: ${migrations.length} migrations`,
    async (t) => {
      const random = seededRandom(2)
      const rows = Array.from({ length: 1500 }, (_, i) => ({
        bucket: `bucket-${i % 3}`,
        key: `photos/${i}`,
        etag: `${(i * 611) % 1500}`,
        mtime: new Date(1.7e12 + 1500 * random.upTo(1e6) + i),
        note: 'long enough for a snapshot of several pieces',
      }))
      const place = inMemory()
      const first = await openStore({ objects, put }, await place())
      await first.execute.put({ rows })
      await first.snapshot()
      rows[0] = { ...rows[0]!, note: 'no indexed field has changed' }
      rows[1] = { ...rows[1]!, etag: 'moved' }
      await first.execute.put({ rows: rows.slice(0, 2) })
      await first.close()

      await using store = await openStore({ objects, put }, await place())
      const byTime = rows.toSorted((a, b) => a.bucket.localeCompare(b.bucket) || +a.mtime - +b.mtime)
      const byTag = rows.toSorted((a, b) => (a.etag < b.etag ? -1 : 1))
      t.equal(JSON.stringify([...store.image.objects.by(['bucket', 'mtime'])]), JSON.stringify(byTime))
      t.equal(JSON.stringify([...store.image.objects.by('etag')]), JSON.stringify(byTag))
      await t.rejects(store.execute.put({ rows: [{ ...rows[7]!, key: 'copy' }] }), {
        code: 'STORE_UNIQUE_VIOLATION',
        message: /\["bucket-1","photos\/7"\] already has it/,
      })
    },
  )
}
