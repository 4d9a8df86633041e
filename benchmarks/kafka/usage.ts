import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import type { System } from './systems.ts'

/** User and system time of all running nodes so far, with the JVM's compiler threads counted apart. NaN without Linux's /proc. */
export function cpuSeconds({ processes }: System): { readonly working: number; readonly compiling: number } {
  if (process.platform !== 'linux') return { working: NaN, compiling: NaN }
  let [all, compiling] = [0, 0]
  for (const { pid, exitCode, signalCode } of processes) {
    if (exitCode !== null || signalCode !== null) continue
    all += secondsOf(readStat(`/proc/${pid}`))
    for (const thread of readdirSync(`/proc/${pid}/task`)) {
      const stat = readStat(`/proc/${pid}/task/${thread}`)
      if (stat.includes('CompilerThre')) compiling += secondsOf(stat)
    }
  }
  return { working: all - compiling, compiling }
}

/** Resident memory of the first broker. */
export function residentMegabytes({ processes: [first] }: System): number {
  return (Number(execFileSync('ps', ['-o', 'rss=', '-p', String(first!.pid)])) * 1024) / 1e6
}

/** The same without mapped files, such as LevelDB's tables, which belong to the page cache. NaN without Linux's /proc. */
export function anonymousMegabytes({ processes: [first] }: System): number {
  if (process.platform !== 'linux') return NaN
  const status = readFileSync(`/proc/${first!.pid}/status`, 'utf8')
  return (Number(/RssAnon:\s*(\d+)/.exec(status)?.[1]) * 1024) / 1e6
}

/** Empty for a thread that has just ended. */
function readStat(directory: string): string {
  try {
    return readFileSync(`${directory}/stat`, 'utf8')
  } catch (error) {
    if (['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code!)) return ''
    throw error
  }
}

function secondsOf(stat: string): number {
  const fields = stat.slice(stat.lastIndexOf(') ') + 2).split(' ')
  return (Number(fields[11]) + Number(fields[12])) / 100
}
