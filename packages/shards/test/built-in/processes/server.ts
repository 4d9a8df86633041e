/** One server, as the guide's section on production has it. */
import { monitorEventLoopDelay } from 'node:perf_hooks'
import { controller } from '@quorate/controller'
import { openStore } from '@quorate/store'
import { readTask, serve } from '@quorate/testkit'
import { serveDefinition } from '../../../src/index.ts'
import { service } from './definition.ts'
import { withEvents } from './events/definition.ts'

export interface Task {
  readonly id: number
  readonly peers: Record<number, string>
  readonly listen: string
  readonly path: string
  readonly minFreeBytes: number
  /** With it, the definition has events. */
  readonly keepEventsMs?: number | undefined
}

const { peers, keepEventsMs, ...task } = readTask() as Task
const store = await openStore(controller, { peers })
const server = await serveDefinition(keepEventsMs === undefined ? service : withEvents(keepEventsMs), {
  ...task,
  store,
})
void server.broker.failed.then((error) => {
  console.error(error)
  process.exit(1)
})
process.on('SIGTERM', () => void server.close().then(() => process.exit(0)))
await server.broker.ready()

const delays = monitorEventLoopDelay()
delays.enable()
let heapBytes = 0
setInterval(() => (heapBytes = Math.max(heapBytes, process.memoryUsage().heapUsed)), 250)
export const operations = {
  /** The worst since the last call. */
  async peaks() {
    const peaks = { pauseMs: Math.round(delays.max / 1e6), heapMegabytes: Math.round(heapBytes / 1e6) }
    delays.reset()
    heapBytes = 0
    return peaks
  },
}
serve(operations)
