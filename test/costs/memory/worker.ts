/** The process that `measureMemory` starts. It runs the cases on the packages of the checkout that holds this file. */
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { memoryCases } from './cases.ts'
import type { MemoryCosts } from './compare.ts'

async function used(): Promise<NodeJS.MemoryUsage> {
  // Buffers are freed after the collection that finds them.
  for (let round = 0; round < 3; round++) await setImmediate(globalThis.gc!())
  return process.memoryUsage()
}

async function measureCase(name: string, path: string): Promise<MemoryCosts[string]> {
  await using open = await memoryCases[name]!(path)
  const before = await used()
  const count = await open.fill()
  const after = await used()
  return {
    heap: Math.round((after.heapUsed - before.heapUsed) / count),
    buffers: Math.round((after.arrayBuffers - before.arrayBuffers) / count),
  }
}

const costs: Record<string, MemoryCosts[string]> = {}
for (const [index, name] of Object.keys(memoryCases).entries())
  costs[name] = await measureCase(name, join(process.argv[2]!, `${index}`))
console.log(JSON.stringify(costs))
