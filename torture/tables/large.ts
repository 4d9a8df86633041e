import { join } from 'node:path'
import { freeAddress } from '@quorate/base/testing'
import { ask, startChild, terminate } from '@quorate/testkit'
import { bytesBelow, mebibytes } from '../erasure/disk-use.ts'
import type { StepReport, StepRequest } from './large-node.ts'

/** Takes a large catalogue through its life, with a small heap in every process. @throws Error if a step fails */
export async function runLarge(
  directory: string,
  rows: number,
  report: (line: string) => void,
): Promise<Record<string, number>> {
  const figures: Record<string, number> = { rows }
  const addresses = [await freeAddress(), await freeAddress()]
  const start = () =>
    startChild(
      join(import.meta.dirname, 'large-node.ts'),
      [directory, String(rows), ...addresses],
      ['--max-old-space-size=256'],
    )
  const run = async (child: ReturnType<typeof start>, step: StepRequest, isListed = true): Promise<void> => {
    const cost = (await ask(child, step)) as StepReport
    report(`${step}: ${JSON.stringify(cost)}`)
    if (!isListed) return
    figures[`${step}, s`] = Math.round(cost.wallMs / 100) / 10
    figures[`${step}, s of CPU`] = Math.round(cost.processorMs / 100) / 10
    figures[`${step}, peak resident MiB of the process`] = mebibytes(cost.peakBytes)
  }
  const first = start()
  for (const step of ['load', 'update', 'delete'] as const) await run(first, step)
  await terminate(first)
  figures['directory, MiB'] = mebibytes(bytesBelow(join(directory, 'first')))
  const second = start()
  await run(second, 'reopen')
  await run(second, 'check', false)
  await run(second, 'back up')
  await terminate(second)
  const [leader, follower] = [start(), start()]
  await run(leader, 'restore')
  await run(leader, 'snapshot', false)
  await run(follower, 'join')
  await run(follower, 'check', false)
  await Promise.all([terminate(leader), terminate(follower)])
  return figures
}
