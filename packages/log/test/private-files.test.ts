// Own process: it changes the umask.
import { chmodSync, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { createLog, createLogSet, openLog, openSnapshots } from '../src/index.ts'

process.umask(0o022)
const modeOf = (path: string): number => statSync(path).mode & 0o777
const skip = process.platform === 'win32'

t.test(
  'in a directory that all users can read, a new log is private, and an existing one keeps its mode',
  { skip },
  async (t) => {
    const root = t.testdir({ log: {}, set: {} })
    await createLog({ path: join(root, 'log') })
    await createLogSet({ path: join(root, 'set') })
    const levels = readdirSync(root, { recursive: true, withFileTypes: true })
      .filter(({ name }) => name === 'CURRENT')
      .map(({ parentPath }) => parentPath)
      .toSorted()
    t.same([join(root, 'log'), ...levels].map(modeOf), [0o755, 0o700, 0o700])
    chmodSync(levels[0]!, 0o750)
    await (await openLog({ path: join(root, 'log') })).close()
    t.equal(modeOf(levels[0]!), 0o750)
  },
)

t.test('so is a new snapshot', { skip }, async (t) => {
  const directory = t.testdir()
  await using snapshots = await openSnapshots({ directory })
  await using writer = await snapshots.create({ endOffset: 1, epoch: 1, timestampMs: 0 })
  await writer.write(Buffer.from('a record'))
  await writer.finish()
  const files = readdirSync(directory)
    .filter((name) => name !== 'guard')
    .map((name) => join(directory, name))
  t.same(files.map(modeOf), [0o600])
})
