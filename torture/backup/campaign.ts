import { once } from 'node:events'
import { mkdir, readdir, rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { seededRandom } from '@quorate/base/testing'
import { verifyBackup } from '@quorate/store'
import { startChild } from '@quorate/testkit'
import type { Outcome } from '../runner/campaign.ts'
import type { Contents, Report } from './worker.ts'

/** Options of {@link runCampaign}. */
export interface BackupCampaignOptions {
  readonly rows: number
  readonly kills: number
  readonly seed: number
  readonly directory: string
}

const maxGrowth = 3

/** Backs up a store under writes, kills backups and a restore midway, and checks what is left. */
export async function runCampaign({ rows, kills, seed, directory }: BackupCampaignOptions): Promise<Outcome> {
  const random = seededRandom(seed)
  const [source, target, backups] = [
    join(directory, 'source'),
    join(directory, 'target'),
    join(directory, 'backups'),
  ]
  await mkdir(backups)
  const file = join(backups, 'bank.backup')
  const run = (task: string, path: string, isDue?: () => Promise<boolean>): Promise<WorkerOutcome> =>
    runWorker([task, path, file, String(rows)], isDue)
  const violations: string[] = []
  const check = (what: string, contents: Contents | undefined, transfers: number): void => {
    if (contents?.rows === rows && contents.isConsistent && contents.transfers >= transfers) return
    violations.push(
      `${what}: expected ${rows} rows and ${transfers} transfers, found ${JSON.stringify(contents)}`,
    )
  }

  const first = await run('backup', source)
  const { measured } = first
  if (measured === undefined) throw new Error('the first backup did not finish')
  const growth = measured.growthBytes / measured.imageBytes
  if (growth >= maxGrowth) violations.push(`memory grew by ${growth.toFixed(2)} times the image`)

  let acknowledged = first.acknowledged ?? 0
  let killedMidway = 0
  for (let kill = 0; kill < kills; kill++) {
    const { checksum } = await verifyBackup(file)
    const dueBytes = (0.1 + 0.7 * random()) * measured.backupBytes
    const outcome = await run('backup', source, async () => (await bytesIn(backups, '.partial')) > dueBytes)
    check('the reopened store', outcome.contents, acknowledged)
    acknowledged = outcome.acknowledged ?? acknowledged
    const partial = (await readdir(backups)).find((name) => name.endsWith('.partial'))
    if (partial === undefined) continue
    killedMidway += 1
    if ((await verifyBackup(file)).checksum !== checksum)
      violations.push('a killed backup changed the previous one')
    if (await verifyBackup(join(backups, partial)).catch(() => false))
      violations.push('a partial backup passed')
    await rm(join(backups, partial))
  }
  const last = await run('open', source)
  check('the reopened store', last.contents, acknowledged)

  const killed = await run(
    'restore',
    target,
    async () => (await bytesIn(target, '')) > measured.backupBytes / 4,
  )
  const reopened = await run('open', target)
  const wasInterrupted = reopened.refused === 'STORE_RESTORE_INCOMPLETE'
  const startedMs = performance.now()
  const restored = wasInterrupted ? await run('restore', target) : reopened
  const restoreMs = performance.now() - startedMs
  check('the restored store', restored.contents, measured.before)
  if ((restored.contents?.offset ?? 0) <= (last.contents?.offset ?? 0))
    violations.push('the offset went backwards')

  const megabytes = (bytes: number): number => Math.round(bytes / 2 ** 20)
  const figures = {
    rows,
    'image, MiB': megabytes(measured.imageBytes),
    'backup, MiB': megabytes(measured.backupBytes),
    'backup, ms': Math.round(measured.durationMs),
    'commands during it': measured.during,
    'longest command, ms': Math.round(measured.longestCommandMs),
    'memory growth, % of the image': Math.round(100 * growth),
    'backups killed midway': killedMidway,
    'restores killed midway': Number(killed.wasKilled && wasInterrupted),
    ...(wasInterrupted && { 'repeated restore, ms': Math.round(restoreMs) }),
    violations: violations.length,
  }
  return { figures, violations }
}

type WorkerOutcome = Report & { readonly wasKilled: boolean }

/** Runs a worker to its end, or sends it SIGKILL once `isDue`. @returns its last report of each kind */
async function runWorker(args: readonly string[], isDue?: () => Promise<boolean>): Promise<WorkerOutcome> {
  const child = startChild(join(import.meta.dirname, 'worker.ts'), args, ['--expose-gc'])
  const reports: Report = {}
  child.on('message', (message) => Object.assign(reports, message))
  const closed = once(child, 'close')
  if (isDue !== undefined) {
    while (child.connected && !(await isDue())) await delay(2)
    child.kill('SIGKILL')
  }
  const [code, signal] = (await closed) as [number | null, string | null]
  if (code !== 0 && !(isDue !== undefined && signal === 'SIGKILL'))
    throw new Error(`the worker for ${args[0]} ended with ${signal ?? code}`)
  return { ...reports, wasKilled: signal !== null }
}

/** The size of the files below `directory` whose names end with `suffix`. Files may vanish meanwhile. */
async function bytesIn(directory: string, suffix: string): Promise<number> {
  const names = await readdir(directory, { recursive: true }).catch(() => [])
  const files = names.filter((name) => name.endsWith(suffix))
  const stats = await Promise.all(files.map((name) => stat(join(directory, name)).catch(() => undefined)))
  return stats.reduce((sum, each) => sum + (each?.isFile() === true ? each.size : 0), 0)
}
