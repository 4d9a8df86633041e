/** Preloaded into a node. It prints each long block of the event loop, and on SIGUSR2 the memory that survives a collection. */
import { writeSync } from 'node:fs'

const intervalMs = 50
let lastMs: number | undefined

writeSync(1, 'probe: started\n')

setInterval(() => {
  const nowMs = performance.now()
  const blockMs = nowMs - (lastMs ?? nowMs) - intervalMs
  if (blockMs > intervalMs) writeSync(1, `probe: blocked ${Math.round(blockMs)} ms\n`)
  lastMs = nowMs
}, intervalMs).unref()

process.on('SIGUSR2', () => {
  // The second collection waits until the buffers of the first are freed.
  gc!()
  gc!()
  const { heapUsed, arrayBuffers } = process.memoryUsage()
  writeSync(1, `probe: retains ${heapUsed + arrayBuffers} bytes\n`)
  lastMs = undefined
})
