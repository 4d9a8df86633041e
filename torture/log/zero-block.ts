import { copyFileSync, cpSync, linkSync, readdirSync, rmSync, statSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { join } from 'node:path'
import { createLog, openLog } from '@quorate/log'
import { Process } from '@quorate/testkit'
import { seededRandom } from '../random.ts'
import type { Random } from '../random.ts'
import { Tally } from './campaign.ts'
import type { Campaign } from './campaign.ts'
import { numberedPayload } from './payload.ts'
import { failureOf } from './processes.ts'
import type { Operations } from './zero-block-reader.ts'

const batches = 140_000
const blockBytes = 4096
/** The end of a table has its index, its filter and the summary of its segment, which every opening reads. */
const blocksOfEnd = 40

/** One block of 4 KiB is zeroed in a table of a log of 140 MB, half of which is too old for the audit. The log is then read. */
export const zeroBlock: Campaign = async ({ rounds, seed, directory, report }) => {
  const random = seededRandom(seed)
  const tally = new Tally(report)
  const original = join(directory, 'zero-block')
  await writeLog(original)
  await using reader = new Process<Operations>(
    join(import.meta.dirname, 'zero-block-reader.ts'),
    join(directory, 'zero-block-reader'),
    { callTimeoutMs: 300_000, env: { TMPDIR: directory } },
  )
  for (let round = 0; round < rounds; round += 1) {
    const path = `${original}-${round}`
    const where = `--zero-block, seed ${seed}, round ${round}: ${await damageCopy(original, path, random)}`
    if (!reader.isOpen) await reader.start()
    tally.acknowledged(batches)
    const verdict = await reader
      .call('read', { path, batches })
      .catch(
        async (error: unknown) => ({ violation: 'refused', what: await failureOf(reader, error) }) as const,
      )
    if ('violation' in verdict) tally.bad(verdict.violation, verdict.what, where)
    else {
      tally.good(verdict.outcome)
      rmSync(path, { recursive: true })
    }
  }
  rmSync(original, { recursive: true })
  return [tally.row('zero-block', '#.ldb')]
}

/** The oldest table gets small chunks, so that many of its sectors hold keys. */
async function writeLog(path: string): Promise<void> {
  await createLog({ path })
  await using log = await openLog({ path })
  while (log.endOffset < batches) {
    const length = log.endOffset < 33_000 ? 10 : 100
    await log.append(
      Array.from({ length }, (_, index) => ({ payload: numberedPayload(log.endOffset + index) })),
    )
  }
}

/** @returns where the block is */
async function damageCopy(from: string, to: string, random: Random): Promise<string> {
  const tables = readdirSync(from, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ldb'))
    .toSorted()
  const blocksOf = (table: string): number => Math.floor(statSync(join(from, table)).size / blockBytes)
  const victim = random.pick(tables.filter((table) => blocksOf(table) > blocksOfEnd))
  const blocks = blocksOf(victim)
  const position = blockBytes * random.between(random.chance(25) ? blocks - blocksOfEnd : 0, blocks - 1)
  cpSync(from, to, { recursive: true, filter: (file) => !file.endsWith('.ldb') })
  for (const table of tables) (table === victim ? copyFileSync : linkSync)(join(from, table), join(to, table))
  await using file = await open(join(to, victim), 'r+')
  await file.write(Buffer.alloc(blockBytes), 0, blockBytes, position)
  return `byte ${position} of ${join(to, victim)}`
}
