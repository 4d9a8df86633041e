/**
 * `program.ts DIRECTORY`, with --expose-gc: drops owners of open files unclosed, and collects the garbage. It prints the owners whose
 * files are still reachable, and the error of opening the log again.
 */
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { type OpenFile, openFile } from '@quorate/base/internal-files'

// A pending timer would keep its owner reachable. The packages capture this function when they load.
const timers: NodeJS.Timeout[] = []
globalThis.setTimeout = new Proxy(setTimeout, {
  apply(original, self, parameters) {
    timers.push(Reflect.apply(original, self, parameters))
    return timers.at(-1)
  },
})
// Node.js likewise holds a combined signal that has listeners. Here only its sources hold it.
AbortSignal.any = (signals) => {
  const combined = new AbortController()
  for (const signal of signals) {
    if (signal.aborted) combined.abort(signal.reason)
    else signal.addEventListener('abort', () => combined.abort(signal.reason))
  }
  return combined.signal
}
const { owners, reopenLog, warmUp } = await import('./owners.ts')
const directory = process.argv[2]!
await warmUp(join(directory, 'first'))

// Every owner writes to the files that it holds.
const written: { readonly owner: string; readonly file: WeakRef<OpenFile> }[] = []
let owner = ''
await using sample = await openFile(import.meta.filename, 'r')
const prototype: OpenFile = Object.getPrototypeOf(sample)
prototype.write = new Proxy(Reflect.get(prototype, 'write'), {
  apply(original, file, parameters) {
    written.push({ owner, file: new WeakRef(file) })
    return Reflect.apply(original, file, parameters)
  },
})
for (owner of Object.keys(owners)) await owners[owner]!(join(directory, owner)).then(() => undefined)

let reachable = written
for (let round = 0; round < 50 && reachable.length > 0; round += 1) {
  await sleep(20)
  for (const timer of timers.splice(0)) clearTimeout(timer)
  globalThis.gc!()
  reachable = written.filter(({ file }) => file.deref() !== undefined)
}
const log = await reopenLog(join(directory, 'log'))
console.log(JSON.stringify({ reachable: reachable.map((one) => one.owner), log }))
