import { readdirSync, readFileSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Level } from 'level'
import t from 'tap'
import type { Test } from 'tap'
import { verifyTable, verifyTableFile } from '../../src/leveldb/table.ts'

const verify = (bytes: Buffer) =>
  verifyTable({
    length: bytes.length,
    read: async (offset, length) => bytes.subarray(offset, offset + length),
  })

/** The table that LevelDB makes of `entries` when it opens a directory that has a write-ahead log. */
async function table(t: Test, entries: readonly string[], compression: boolean): Promise<Buffer> {
  const directory = t.testdir()
  for (const values of [entries, []]) {
    const level = new Level(directory, { compression, blockSize: 512 })
    await level.open()
    for (const [index, value] of values.entries()) await level.put(`key ${index}`, value)
    await level.close()
  }
  const file = readdirSync(directory).find((name) => name.endsWith('.ldb'))!
  return readFileSync(`${directory}/${file}`)
}

const words = Array.from({ length: 60 }, (_, index) => `value ${index} `.repeat(index + 1))

for (const compression of [false, true]) {
  const how = compression ? 'compressed by Snappy' : 'uncompressed'

  t.test(`a table that is ${how} verifies as it was written`, async (t) => {
    t.equal(await verify(await table(t, words, compression)), undefined)
    t.equal(await verify(await table(t, ['only one'], compression)), undefined)
  })

  t.test(`a flipped byte of a table that is ${how} is found, wherever it matters`, async (t) => {
    const whole = await table(t, words, compression)
    const harmless: number[] = []
    for (let position = 0; position < whole.length; position += 1) {
      whole[position]! ^= 0x40
      if ((await verify(whole)) === undefined) harmless.push(position)
      whole[position]! ^= 0x40
    }
    // The footer pads its two block handles to 40 bytes, which nobody reads.
    t.ok(harmless.every((position) => position >= whole.length - 48 && position < whole.length - 8))
    t.ok(harmless.length < 40)
  })

  t.test(`a table that is ${how} and was cut short is found`, async (t) => {
    const whole = await table(t, words, compression)
    for (let length = 0; length < whole.length; length += 7)
      t.ok(await verify(whole.subarray(0, length)), `cut to ${length}`)
  })
}

t.test('a table says where it is bad', async (t) => {
  const whole = await table(t, words, false)
  whole[3_000]! ^= 1
  const bad = await verify(whole)
  t.ok(bad !== undefined && bad.position > 0 && bad.position <= 3_000)
  t.match(bad?.detail, /checksum/)
})

t.test('a table file is verified in pieces, also with a block that is larger than a piece', async (t) => {
  const entries = [...Array.from({ length: 40 }, () => 'x'.repeat(30_000)), 'y'.repeat(1_500_000), 'last']
  const whole = await table(t, entries, false)
  t.ok(whole.length > 2_700_000)
  const path = join(t.testdirName, 'copy')
  await writeFile(path, whole)
  t.equal(await verifyTableFile(path), undefined)
  for (const position of [0, 2 ** 20, 2_600_000]) {
    await writeFile(path, whole.with(position, whole[position]! ^ 1))
    t.match(await verifyTableFile(path), { detail: /fails its checksum/ }, `byte ${position}`)
  }
})
