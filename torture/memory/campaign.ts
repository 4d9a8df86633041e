import { join } from 'node:path'
import { errorCode } from '@quorate/base'
import { connectStore } from '@quorate/store'
import { makeQuorum } from '../migration/voters.ts'
import { definition } from './definition.ts'
import type { Operations, VoterReport } from './voter.ts'

/** The outcome of {@link fillHeaps}. */
export interface MemoryReport {
  /** What the voters hold after each stage. */
  readonly stages: readonly { readonly name: string; readonly voters: readonly VoterReport[] }[]
  readonly violations: readonly string[]
}

const rowsPerCommand = 100

/** Writes to three voters until they refuse, restarts them, deletes rows and writes again. @throws Error if a voter ends */
export async function fillHeaps(
  path: string,
  heapMb: number,
  flags: readonly string[] = [],
): Promise<MemoryReport> {
  const execArgv = [`--max-old-space-size=${heapMb}`, '--expose-gc', ...flags]
  await using quorum = await makeQuorum<Operations>(join(import.meta.dirname, 'voter.ts'), path, execArgv)
  const { peers, voters } = quorum
  await using client = connectStore(definition, { peers, commandTimeoutMs: 60_000 })
  const stages: MemoryReport['stages'][number][] = []
  const violations: string[] = []
  let [first, end] = [0, 0]

  /** @returns how many rows were added before the refusal */
  const fill = async (): Promise<number> => {
    for (const start = end; ; end += rowsPerCommand) {
      try {
        await client.execute.add({ from: end, to: end + rowsPerCommand })
      } catch (error) {
        if (errorCode(error) === 'STORE_MEMORY_FULL') return end - start
        throw error
      }
    }
  }
  const remove = async (count: number): Promise<void> => {
    for (const last = first + count; first < last; first += rowsPerCommand)
      await client.execute.remove({ from: first, to: first + rowsPerCommand })
  }
  const check = async (
    name: string,
    operation: keyof Operations = 'report',
  ): Promise<readonly VoterReport[]> => {
    const reports = await Promise.all(voters.map((voter) => voter.call(operation)))
    const counts = [await client.execute.count(), ...reports.map(({ rows }) => rows)]
    if (counts.some((count) => count !== end - first))
      violations.push(`${name}: ${counts.join(', ')} rows of ${end - first}`)
    stages.push({ name, voters: reports })
    return reports
  }
  const restartAll = async (): Promise<void> => {
    await Promise.all(voters.map((voter) => voter.kill()))
    await Promise.all(voters.map((voter) => voter.start()))
  }

  await restartAll()
  const capacity = await fill()
  if (!(await check('full')).some(({ hasWarned }) => hasWarned)) violations.push('no voter warned')
  await restartAll()
  await check('restarted from the log', 'snapshot')
  await restartAll()
  await check('restarted from a snapshot')
  if ((await fill()) > capacity / 50) violations.push('a restart lifted the limit')
  await remove(capacity / 2)
  if ((await fill()) < 0.45 * capacity)
    violations.push('deleting half of the rows did not make room for as many')
  await check('half deleted, and full again')

  // The worst case: a full voter loads a snapshot of other rows while it still holds its own.
  const [lagging, ...others] = voters
  await lagging!.kill()
  for (let round = 0; round < 3; round++) {
    await remove(capacity / 3)
    await fill()
    await Promise.all(others.map((voter) => voter.call('snapshot')))
  }
  await lagging!.start()
  await check('one voter caught up')
  return { stages, violations }
}
