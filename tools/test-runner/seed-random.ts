import { readFileSync } from 'node:fs'
import { basename } from 'node:path'
import { crc32 } from 'node:zlib'
import { seededRandom } from '../../packages/base/src/testing/seeded-random.ts'
import { usesVirtualTime } from './groups.ts'

/** Gives a file in virtual time the same election timeouts and backoffs in every run, whichever files share its process. */
export function seedRandom(file: string): void {
  if (usesVirtualTime(readFileSync(file, 'utf8'))) Math.random = seededRandom(crc32(basename(file)))
}
