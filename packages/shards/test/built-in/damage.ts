import { cpSync, globSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { systemClock } from '@quorate/base'
import { type SeededRandom, seededRandom } from '@quorate/base/testing'
import { CheckedRows } from '../../src/built-in/checked-rows.ts'
import { openDatabase } from '../../src/built-in/database.ts'
import type { Host } from '../../src/server/extension.ts'

const fail = (error: unknown) => process.emitWarning(error as Error)

async function openRows(path: string, hasLabel = true) {
  const host = { hasLabel, clock: systemClock, report: fail, fail } as unknown as Host
  return new CheckedRows(await openDatabase(path, host), () => undefined)
}

const damages: Record<string, (file: string, at: number, random: SeededRandom) => void> = {
  flipped(file, at, random) {
    const bytes = readFileSync(file)
    bytes[at]! ^= 1 << random.upTo(8)
    writeFileSync(file, bytes)
  },
  zeroed(file, at) {
    const bytes = readFileSync(file)
    writeFileSync(file, bytes.fill(0, at, Math.min(bytes.length, at + 512)))
  },
  truncated: (file, at) => truncateSync(file, at),
  deleted: (file) => rmSync(file),
}

/**
 * Damages one file in each of `count` copies of a database, whose keys have older values in older tables.
 *
 * @returns how often each outcome has occurred
 */
export async function damageFiles(root: string, count: number, seed: number) {
  const random = seededRandom(seed)
  const expected = new Map<string, string | undefined>()
  // Each opening moves the write-ahead log into a table.
  for (let session = 0; session < 3; session++) {
    const rows = await openRows(`${root}/original`, session > 0)
    for (let group = 0; group < 10; group++) {
      const effects = Array.from({ length: 30 }, () => {
        const key = `1/t/${random.upTo(200)}`
        expected.set(key, random.chance(0.1) ? undefined : `${random()}`)
        return [key, expected.get(key) === undefined ? undefined : Buffer.from(expected.get(key)!)] as const
      })
      await rows.write(effects)
    }
    await rows.close()
  }
  const outcomes: Record<string, number> = {}
  for (let index = 0; index < count; index++) {
    const path = `${root}/copy`
    rmSync(path, { recursive: true, force: true })
    cpSync(`${root}/original`, path, { recursive: true })
    const file = random.pick(globSync(`${path}/**/{*.ldb,*.log,MANIFEST-*,CURRENT,high-water}`).toSorted())
    const [kind, damage] = random.pick(Object.entries(damages))
    damage(file, random.upTo(statSync(file).size), random)
    const outcome = await openRows(path).then(
      async (rows) => {
        const isRight = [...expected].every(([key, value]) => rows.get(key)?.toString() === value)
        await rows.close()
        return isRight ? 'right' : `wrong after ${file} was ${kind}`
      },
      (error) => error.code,
    )
    outcomes[outcome] = (outcomes[outcome] ?? 0) + 1
  }
  return outcomes
}
