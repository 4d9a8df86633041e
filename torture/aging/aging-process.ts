/** Repeats one life cycle, with all its nodes and clients in this process, and measures what stays. */
import assert from 'node:assert/strict'
import { readdirSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import { getHeapSpaceStatistics } from 'node:v8'
import { readTask, serve } from '@quorate/testkit'
import { lifeCycles, type Place } from './life-cycles.ts'

export interface Task extends Omit<Place, 'monitors'> {
  readonly name: string
}

/** Bytes, except for the numbers of descriptors and files. */
export type Usage = Record<'heap' | 'buffers' | 'descriptors' | 'files' | 'metrics', number>

const task = readTask() as Task
const monitors: string[] = []
const repeat = await lifeCycles[task.name]!.prepare({ ...task, monitors })
let done = 0

const operations = {
  async repeatUntil(count: number): Promise<void> {
    while (done < count) {
      await repeat(done++)
      // Stands for the other work between two repetitions, after which Node's pool has begun another slab.
      for (let quarter = 0; quarter < 4; quarter++) Buffer.allocUnsafe(Buffer.poolSize / 4)
    }
  },
  async measure(): Promise<Usage> {
    // Some gauges appear only with a node's next check.
    await setTimeout(1_200)
    let metrics = 0
    for (const address of monitors) {
      const response = await fetch(`http://${address}/metrics`)
      assert.equal(response.status, 200)
      metrics += (await response.text()).length
    }
    // Buffers are freed after the collection that finds them.
    for (let round = 0; round < 3; round++) await setTimeout(20, globalThis.gc!())
    // The compiler keeps adding code for thousands of repetitions.
    const spaces = getHeapSpaceStatistics().filter((space) => !/code|trusted/.test(space.space_name))
    return {
      heap: spaces.reduce((sum, space) => sum + space.space_used_size, 0),
      buffers: process.memoryUsage().arrayBuffers,
      descriptors: readdirSync('/dev/fd').length,
      files: readdirSync(task.path, { recursive: true }).length,
      metrics,
    }
  },
}

export type Operations = typeof operations

serve(operations)
