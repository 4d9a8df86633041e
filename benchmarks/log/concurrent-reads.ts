/** `concurrent-reads.ts`, with --expose-gc. Its result is the anonymous memory in MiB that 3,000 concurrent random reads add at their peak. */
import { randomInt } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { inDirectory } from '../report/in-directory.ts'
import { finish } from '../report/turns.ts'
import { repeated } from '../table.ts'
import { onLog } from './record-stores.ts'

const mebibytes = (): number =>
  Number(/^RssAnon:\s+(\d+)/m.exec(readFileSync('/proc/self/status', 'latin1'))![1]) / 1024

const added = await inDirectory(async (path) => {
  await using records = await onLog(path)
  await repeated(200, () => records.append(1000))
  gc!()
  await sleep(500)
  const before = mebibytes()
  let peak = before
  const read = async (): Promise<void> => {
    await records.read(randomInt(200_000), 1)
    peak = Math.max(peak, mebibytes())
  }
  await Promise.all(Array.from({ length: 3000 }, read))
  return peak - before
})
finish(added)
