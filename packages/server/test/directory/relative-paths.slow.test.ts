// Own process: it changes the working directory.
import { readdirSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { formatDirectory } from '../../src/directory/format-directory.ts'
import { openDirectory } from '../../src/directory/open-directory.ts'

t.test('a relative data directory stays where it was at the call', async (t) => {
  const [root, before] = [realpathSync(t.testdir({ first: {}, second: {} })), process.cwd()]
  const leaving = <Result>(call: () => Promise<Result>): Promise<Result> => {
    process.chdir(join(root, 'first'))
    const result = call()
    process.chdir(join(root, 'second'))
    return result
  }
  try {
    await leaving(() => formatDirectory({ directory: 'data', nodeId: 1, clusterId: 'relative' }))
    await using directory = await leaving(() => openDirectory('data', { nodeId: 1 }))
    t.ok(directory.metadataPath.startsWith(join(root, 'first', 'data')))
    t.strictSame(readdirSync(join(root, 'second')), [])
  } finally {
    process.chdir(before)
  }
})
