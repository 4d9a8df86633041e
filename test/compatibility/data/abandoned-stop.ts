import assert from 'node:assert/strict'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { openPartitionStorage } from '../../../packages/broker/src/index.ts'
import { FileStorage } from '../../../packages/broker/src/records/storage/files/file-storage.ts'
import { append, readAll } from '../../../packages/broker/test/support/file-storage.ts'
import { onSlowDisk } from '../../../packages/broker/test/support/slow-disk.ts'
import type { Fixture } from './fixture.ts'

const names = Array.from({ length: 12 }, (_, index) => `t-${index}`)

/** Partitions whose stop has abandoned its checkpoint, so that the journal alone has the records of some. */
export const abandonedStop: Fixture = {
  async write(path) {
    const { options, timed } = onSlowDisk(path, 4_000)
    const storage = await FileStorage.open(options)
    for (const name of names) await append(await storage.open(name), 2)
    await timed(storage.close())
  },
  async read(path) {
    const written = globSync(join(path, '**/*.log')).filter((file) => readFileSync(file).includes('<1>'))
    assert.ok(written.length > 0 && written.length < names.length, 'only some logs have their segment')
    await using storage = await openPartitionStorage({ path })
    assert.equal(storage.doubt, undefined)
    const contents: Record<string, unknown> = {}
    for (const name of names) {
      const log = await storage.open(name)
      await append(log, 1)
      contents[name] = await readAll(log)
    }
    return contents
  },
}
