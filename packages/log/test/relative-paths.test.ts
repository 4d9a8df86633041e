// Own process: it changes the working directory.
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { createLog, openLog, openSnapshots } from '../src/index.ts'

t.test('a relative path stays where it was at the call', async (t) => {
  const [root, before] = [t.testdir({ first: {}, second: {} }), process.cwd()]
  const leaving = async <Result>(call: () => Promise<Result>): Promise<Result> => {
    process.chdir(join(root, 'first'))
    const result = call()
    process.chdir(join(root, 'second'))
    return result
  }
  try {
    await leaving(() => createLog({ path: 'log' }))
    await using _log = await leaving(() => openLog({ path: 'log' }))
    await using snapshots = await leaving(() => openSnapshots({ directory: 'snapshots' }))
    await using writer = await snapshots.create({ endOffset: 1, epoch: 1, timestampMs: 0 })
    await writer.finish()
    t.strictSame(readdirSync(join(root, 'second')), [])
    t.equal(
      readdirSync(join(root, 'first', 'snapshots')).filter((name) => name.endsWith('.snapshot')).length,
      1,
    )
  } finally {
    process.chdir(before)
  }
})
