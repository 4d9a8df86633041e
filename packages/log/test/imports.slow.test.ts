// Own process: it checks which addons an import loads.
import { basename } from 'node:path'
import t from 'tap'
import type * as Memory from '../src/memory/index.ts'

// Before anything of the log is loaded: an addon is loaded once in a process.
const calls = t.capture(process, 'dlopen', process.dlopen.bind(process))
const addons = (): string[] => calls().map(({ args }) => basename(args[1]))

t.test('a log in memory is used without native code', async (t) => {
  const { openMemoryLog } = await t.mockImport<typeof Memory>('../src/memory/index.ts')
  await using log = await openMemoryLog()
  await log.append([{ payload: Buffer.from('a') }])
  t.equal((await log.read(0)).length, 1)
  t.strictSame(addons(), [])
})

for (const entry of ['index', 'memory/index', 'conformance/index'])
  t.test(`on a Node.js that is too old, ${entry} reports that before native code is loaded`, async (t) => {
    t.intercept(process, 'versions', { value: { ...process.versions, node: '20.20.2' } })
    await t.rejects(t.mockImport(`../src/${entry}.ts`), { code: 'NODE_VERSION_UNSUPPORTED' })
    t.strictSame(addons(), [])
  })

t.test('a log on LevelDB needs native code', async (t) => {
  await t.mockImport('../src/index.ts')
  t.not(addons().length, 0)
})
