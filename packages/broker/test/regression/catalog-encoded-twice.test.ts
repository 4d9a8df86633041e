import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { Catalog } from '../../src/records/storage/files/catalog.ts'
import { byteLengthOf, type Disk, systemDisk } from '../../src/records/storage/files/disk.ts'
import { Entry } from '../../src/records/storage/files/layout.ts'
import { emptyRecord } from '../../src/records/storage/files/log-state.ts'
import { defaultTuning } from '../../src/records/storage/files/tuning.ts'

t.test('a rewrite encodes the catalog once for both copies', async (t) => {
  const encoded = new Set<Uint8Array>()
  const disk: Disk = {
    ...systemDisk,
    async open(path, mode) {
      const file = await systemDisk.open(path, mode)
      return {
        ...file,
        write(position, pieces) {
          for (const piece of pieces) encoded.add(piece)
          return file.write(position, pieces)
        },
      }
    },
  }
  const place = { path: t.testdir(), disk, tuning: defaultTuning }
  const catalog = new Catalog(place, { marker: Buffer.of(1), firstSequence: 1, nextLogId: 4 })
  for (const id of [1, 2, 3]) catalog.put(emptyRecord(id, `t-${id}`), '\xff'.repeat(300_000))
  await catalog.commit()
  const [first, second] = Entry.catalogs.map((name) => readFileSync(join(place.path, name)))
  t.ok(first!.equals(second!))
  t.equal(byteLengthOf([...encoded]), first!.length)
})
