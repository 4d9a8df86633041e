/** One store at 1 million and at 10 million events, with ten events in each stream. Each measurement has a new process. */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { nextMessage, startChild, terminate } from '@quorate/testkit'
import type { Figures } from './event-store/grown.ts'
import { median } from './table.ts'
import type { Benchmark } from './table.ts'

const rows = [
  ['heapMb', 'heap at the end', 'MB'],
  ['startMs', 'open the store and read one stream', 'ms of CPU'],
  ['readMicroseconds', 'read a random stream', 'µs of CPU'],
  ['appendMicroseconds', 'append, 64 callers', 'µs of CPU'],
] as const

export const benchmark: Benchmark = async function* ({ runs }) {
  const directory = await mkdtemp(join(tmpdir(), 'quorate-event-growth-'))
  const run = async (task: 'fill' | 'measure', millions: number): Promise<Figures> => {
    const args = [task, join(directory, `${millions}`), `${millions}`]
    const child = startChild(join(import.meta.dirname, 'event-store', 'grown.ts'), args, ['--expose-gc'])
    const figures = (await nextMessage(child)) as Figures
    await terminate(child)
    return figures
  }
  try {
    const [small, large]: [Figures[], Figures[]] = [[], []]
    await run('fill', 1)
    const { heldMs } = await run('fill', 10)
    const pause = { row: 'longest pause of the event loop while filling', unit: 'ms of CPU', value: heldMs }
    yield { ...pause, peer: 'limit', peerValue: 20, target: 1, promise: 'at most' }
    for (let round = 0; round < runs; round += 1) {
      small.push(await run('measure', 1))
      large.push(await run('measure', 10))
    }
    for (const [key, row, unit] of rows) {
      const [value, peerValue] = [large, small].map((all) => median(all.map((each) => each[key]))) as [
        number,
        number,
      ]
      yield {
        row: `10 million events: ${row}`,
        unit,
        value,
        peer: '1 million events',
        peerValue,
        target: 1.5,
        promise: 'at most',
      }
    }
  } finally {
    await rm(directory, { recursive: true })
  }
}
