import { seededRandom } from '@quorate/base/testing'
import { textOfBytes } from '@quorate/testkit'
import t from 'tap'
import { openLevelStorage } from '../../src/event-index/key-value/level-storage.ts'

t.test('an event index in LevelDB finds keys of every length and script, also after a restart', async (t) => {
  const [path, random] = [t.testdir(), seededRandom(1)]
  const keys = Array.from({ length: 100 }, (_, index) => textOfBytes(random, 10 + 67 * index))
  for (const isNew of [true, false]) {
    const storage = await openLevelStorage(path)
    if (isNew) await storage.write(new Map(keys.map((key) => [key, Buffer.from(key)])))
    t.strictSame(
      keys.filter((key) => String(storage.get(key)) !== key),
      [],
    )
    await storage.close()
  }
})

t.test('it lists a key whatever character follows the prefix', async (t) => {
  const storage = await openLevelStorage(t.testdir())
  const keys = ['p ', 'p \0', 'p é', 'p \u{10FFFF}', 'p \u{10FFFF}x']
  await storage.write(new Map(['p', ...keys, 'p!'].map((key) => [key, Uint8Array.of(1)])))
  t.strictSame(await storage.keys!('p '), keys)
  await storage.close()
})
