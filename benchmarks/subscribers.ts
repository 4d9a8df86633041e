/** The CPU time of a write beside 10,000 idle subscribers, against that of a write beside none. */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { nextMessage, startChild, terminate } from '@quorate/testkit'
import type { Costs, Setup } from './event-store/subscribers.ts'
import { type Benchmark, median } from './table.ts'

const places = { local: 'on the node', client: 'over one TCP connection' } as const
const loads = { busy: 'one write after another', paced: '100 writes a second' } as const

export const benchmark: Benchmark = async function* ({ runs, seconds }) {
  for (const place of ['local', 'client'] as const) {
    const pairs: Costs[][] = []
    // The two processes of a pair run at the same time, and so share the machine's noise.
    for (let run = 0; run < runs; run++)
      pairs.push(
        await Promise.all([10_000, 0].map((subscribers) => measure({ place, subscribers, seconds }))),
      )
    for (const load of ['busy', 'paced'] as const) {
      const [value, peerValue] = [0, 1].map((side) => median(pairs.map((pair) => pair[side]![load]))) as [
        number,
        number,
      ]
      const row = `10,000 idle subscribers ${places[place]}, ${loads[load]}`
      yield {
        row,
        value,
        unit: 'µs of CPU',
        peer: 'no subscribers',
        peerValue,
        target: 1.5,
        promise: 'at most',
      }
    }
  }
}

async function measure(setup: Omit<Setup, 'path'>): Promise<Costs> {
  const path = await mkdtemp(join(tmpdir(), 'quorate-subscribers-'))
  const child = startChild(join(import.meta.dirname, 'event-store/subscribers.ts'), [
    JSON.stringify({ ...setup, path }),
  ])
  try {
    return (await nextMessage(child)) as Costs
  } finally {
    await terminate(child)
    await rm(path, { recursive: true })
  }
}
