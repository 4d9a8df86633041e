import t from 'tap'
import { createMemorySnapshotDirectory } from '../../src/memory/index.ts'

t.test('appends allocate memory in proportion to the size of the file', async (t) => {
  const { files } = createMemorySnapshotDirectory().open()
  const file = await files.create('file')
  const pieces = Array.from({ length: 200 }, (_, index) => Buffer.alloc(1000, index))
  const buffers = new Set<ArrayBufferLike>()
  for (const piece of pieces) {
    await file.append(piece)
    await file.sync()
    buffers.add((await files.read('file', 0, 1)).buffer)
  }
  const whole = Buffer.concat(pieces)
  t.ok(whole.equals(await files.read('file', 0, 2 * whole.length)))
  t.ok([...buffers].reduce((sum, { byteLength }) => sum + byteLength, 0) < 10 * whole.length)
})
