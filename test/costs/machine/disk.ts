/** Puts the file system and LevelDB on the virtual event loop. The files are real. */
import fs from 'node:fs'
import { createRequire, syncBuiltinESMExports } from 'node:module'
import { promisify } from 'node:util'
import { inOrder } from './event-loop.ts'

type Functions = Record<string, (...parameters: unknown[]) => unknown>

/** Call it before Quorate is loaded. */
export async function replaceDisk(): Promise<void> {
  const files = fs as unknown as Functions
  const promises = fs.promises as unknown as Functions
  const { open } = fs.promises
  const handle = await open(import.meta.filename)
  await handle.close()

  // Nodes report their free space to each other.
  files['statfsSync'] = () => ({ bsize: 4_096, blocks: 2 ** 28, bfree: 2 ** 27, bavail: 2 ** 27 })
  // Idle nodes call these all the time, and the thread pool would cost more than the call.
  for (const name of ['stat', 'statfs', 'readdir', 'utimes'])
    promises[name] = async (...parameters) => files[`${name}Sync`]!(...parameters)
  // Each handle has a `close` of its own.
  fs.promises.open = (...parameters) => open(...parameters).then(orderResults)
  orderResults(promises)
  orderResults(Object.assign(Object.getPrototypeOf(handle), { sync: skipSync, datasync: skipSync }))
  for (const name of ['read', 'write', 'writev', 'fsync', 'fdatasync', 'close']) orderCallback(files, name)
  syncBuiltinESMExports()

  const level = createRequire(import.meta.resolve('@quorate/log')).resolve('level')
  orderResults(createRequire(level)('classic-level/binding.js'))
}

async function skipSync(): Promise<void> {}

function orderResults<Owner extends object>(owner: Owner): Owner {
  for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(owner))) {
    if (typeof value !== 'function' || name === 'constructor') continue
    Reflect.set(owner, name, function (this: unknown, ...parameters: unknown[]): unknown {
      const result: unknown = value.apply(this, parameters)
      return result instanceof Promise ? inOrder(result) : result
    })
  }
  return owner
}

function orderCallback(owner: Functions, name: string): void {
  const original = owner[name]!
  const promised: (...parameters: unknown[]) => Promise<unknown> = promisify(original)
  const ordered = (...parameters: unknown[]): void => {
    const respond = parameters.pop() as Functions[string]
    const io = new Promise<unknown[]>((resolve) =>
      original(...parameters, (...results: unknown[]) => resolve(results)),
    )
    void inOrder(io).then((results) => respond(...results))
  }
  owner[name] = Object.assign(ordered, {
    [promisify.custom]: (...parameters: unknown[]) => inOrder(promised(...parameters)),
  })
}
