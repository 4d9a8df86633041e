import fs from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { scratchDirectory } from '../kafka/scratch.ts'

const open = promisify(fs.open)
const close = promisify(fs.close)
const write = promisify(fs.writev)
const syncData = promisify(fs.fdatasync)
const sync = promisify(fs.fsync)
const stat = promisify(fs.stat)

const directoriesAtOnce = 32
const names = ['log', 'side'].map((kind) => `${'0'.repeat(20)}.${kind}`)

/** Elapsed and CPU time, in seconds. */
interface Cost {
  readonly seconds: number
  readonly cpu: number
}

/** The file operations of one broker and nothing else: those that store the first records of each partition, and those of a start. */
export async function fileFloor(partitions: number): Promise<{ readonly store: Cost; readonly start: Cost }> {
  using scratch = scratchDirectory()
  const directories = Array.from({ length: partitions }, (_, index) => join(scratch.path, String(index)))
  const bytes = Buffer.alloc(340)
  const store = await costOf(directories, async (directory) => {
    await fs.promises.mkdir(directory)
    const files: number[] = []
    for (const name of names) {
      files.push(await open(join(directory, name), 'w'))
      await write(files.at(-1)!, [bytes])
    }
    for (const file of files) await syncData(file)
    const parent = await open(directory, 'r')
    await sync(parent)
    for (const file of [...files, parent]) await close(file)
  })
  const start = await costOf(directories, async (directory) => {
    await fs.promises.readdir(directory)
    for (const name of names) await stat(join(directory, name))
  })
  return { store, start }
}

async function costOf(
  directories: readonly string[],
  task: (directory: string) => Promise<void>,
): Promise<Cost> {
  const rest = directories.values()
  const startMs = performance.now()
  const before = process.cpuUsage()
  const work = async (): Promise<void> => {
    for (const directory of rest) await task(directory)
  }
  await Promise.all(Array.from({ length: directoriesAtOnce }, work))
  const { user, system } = process.cpuUsage(before)
  return { seconds: (performance.now() - startMs) / 1_000, cpu: (user + system) / 1e6 }
}
