import t from 'tap'
import { roomOf } from '../../src/disk/disk-room.ts'

t.test('free space is counted in fragments', async (t) => {
  const virtiofs = { bsize: 1_048_576, frsize: 4_096, blocks: 100, bavail: 10, files: 0, ffree: 0 }
  t.same(roomOf(virtiofs), { freeBytes: 40_960, totalBytes: 409_600 })
  t.same(roomOf({ ...virtiofs, frsize: 512, files: 9, ffree: 2 }), {
    freeBytes: 5_120,
    totalBytes: 51_200,
    inodes: { free: 2, total: 9 },
  })
})
