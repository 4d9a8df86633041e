import { readFileSync } from 'node:fs'

/** The CPU time of this process, in seconds. On Linux it includes the descendants that have ended and were waited for. */
export function cpuSeconds(): number {
  const { user, system } = process.cpuUsage()
  const own = (user + system) / 1e6
  if (process.platform !== 'linux') return own
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1)!.split(' ')
  // `cutime` and `cstime`, in hundredths of a second.
  return own + (Number(fields[13]) + Number(fields[14])) / 100
}
