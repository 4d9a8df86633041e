/**
 * Loaded into a broker with `--import`. While the file that FULL_DISK_FLAG names exists, every file system reports 50 MiB of free
 * space, which is less than the partition storage reserves. Unlike a small file system, this needs no privileges.
 */
import { existsSync } from 'node:fs'
import fs from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'

const flag = process.env['FULL_DISK_FLAG']!
const { statfs } = fs

Object.assign(fs, {
  async statfs(path: string) {
    const stats = await statfs(path)
    return existsSync(flag) ? Object.assign(stats, { bavail: (50 * 2 ** 20) / stats.bsize }) : stats
  },
})
syncBuiltinESMExports()
