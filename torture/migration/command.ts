import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { type Context, defineCampaign, violationsAmong } from '../runner/campaign.ts'
import { integer } from '../runner/flags.ts'
import type { Report, Task } from './worker.ts'

export const migration = defineCampaign({
  name: 'migration',
  help: `Migrates a large table, with one kill while the rows are converted and two while they are written.
Fails if a row is lost or wrong, if the migration runs again, or if live memory grows by three times the image.`,
  flags: { rows: integer(1_000_000, 'rows in the table', { least: 100_000 }) },
  async run({ rows, directory, addRow }) {
    const start = (name: string, task: Omit<Task, 'path' | 'rows'>): Report =>
      runWorker(name, { path: directory, rows, ...task }, addRow)
    const imageBytes = start('fill', { step: 'fill' }).finalBytes
    const killed = [
      start('killed while converting', { step: 'migrate', killAfterConverted: Math.floor(rows / 2) }),
      start('killed while writing', { step: 'migrate', killAfterWritten: 0.3 * rows }),
      start('killed again', { step: 'migrate', killAfterWritten: 0.7 * rows }),
    ]
    const completed = start('completed', { step: 'migrate' })
    const reopened = start('reopened', { step: 'migrate' })
    const growth = Math.max(...[...killed, completed].map(({ peakBytes }) => peakBytes)) / imageBytes - 1
    const violations = violationsAmong([
      completed.wrong !== 0 && `${completed.wrong} rows are missing or wrong`,
      reopened.wrong !== 0 && `${reopened.wrong} rows are missing or wrong after a restart`,
      completed.converted > 0.3 * rows && 'committed rows were converted again',
      (reopened.converted > 0 || reopened.checksum !== completed.checksum) &&
        'the migration ran again after a restart',
      growth >= 3 && 'live memory grew by three times the image',
    ])
    const figures = {
      'image, MB': Math.round(imageBytes / 1e6),
      'growth of live memory, in images': Number(growth.toFixed(2)),
    }
    return { figures, violations }
  },
})

/** Runs the worker until it ends or kills itself, and adds its row. @throws Error if it ends in another way */
function runWorker(name: string, task: Task, addRow: Context['addRow']): Report {
  const sinceMs = performance.now()
  const args = ['--expose-gc', join(import.meta.dirname, 'worker.ts'), JSON.stringify(task)]
  const { stdout, stderr, signal, status } = spawnSync(process.execPath, args, { encoding: 'utf8' })
  const isKilled = task.killAfterConverted !== undefined || task.killAfterWritten !== undefined
  if (isKilled ? signal !== 'SIGKILL' : status !== 0)
    throw new Error(`${name}: the process ended with ${signal ?? status}\n${stderr}`)
  const report = JSON.parse(stdout) as Report
  addRow({
    start: name,
    converted: report.converted,
    written: report.written,
    'peak MB': Math.round(report.peakBytes / 1e6),
    seconds: Math.round((performance.now() - sinceMs) / 100) / 10,
  })
  return report
}
