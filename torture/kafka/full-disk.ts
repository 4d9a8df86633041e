/**
 * Loaded into a broker with `--import`. While the file that FULL_DISK_FLAG names exists, the file system of the partitions reports no free
 * space, so their storage refuses appends. Unlike a small file system, this needs no privileges.
 */
import { existsSync } from 'node:fs'
import fs from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'

const flag = process.env['FULL_DISK_FLAG']!
const { statfs } = fs

Object.assign(fs, {
  async statfs(path: string) {
    const stats = await statfs(path)
    return existsSync(flag) && path.includes('partitions') ? Object.assign(stats, { bavail: 0 }) : stats
  },
})
syncBuiltinESMExports()
