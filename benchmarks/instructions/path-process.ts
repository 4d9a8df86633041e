/** Runs one path: `path-process.ts NAME DIRECTORY`. Before and after the part that counts, it sends a message and waits for one. */
import { once } from 'node:events'
import { paths } from './paths.ts'
import { WorkClock } from './work-clock.ts'

const [name = '', path = ''] = process.argv.slice(2)
const { callers, sizes, open } = paths[name]!
const [warming, counted] = sizes
const clock = new WorkClock()
/** About what an operation takes. */
const operationMs = callers === 1 ? 0.5 : 0.05

async function perform(operations: readonly (() => unknown)[]): Promise<void> {
  const queue = operations.values()
  const caller = async (): Promise<void> => {
    for (const operation of queue) {
      await operation()
      clock.advance(operationMs)
    }
  }
  await Promise.all(Array.from({ length: callers }, caller))
}

/** Valgrind takes commands only while the program runs. */
async function pause(): Promise<void> {
  const running = setInterval(() => Array.from({ length: 100 }, String), 20)
  process.send!('paused')
  await once(process, 'message')
  clearInterval(running)
}

const prepare = await clock.during(open({ path, clock }))
const operations = Array.from({ length: warming + counted }, (_, index) => prepare(index))
await perform(operations.splice(0, warming))
await pause()
await perform(operations)
await pause()
process.exit()
