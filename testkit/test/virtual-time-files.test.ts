// Virtual time.
import fs from 'node:fs'
import files, { type FileHandle } from 'node:fs/promises'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { pipeline } from 'node:stream/promises'
import { promisify } from 'node:util'
import t from 'tap'

const bytes = Buffer.alloc(1_000, 'a')
const { uid, gid } = fs.statSync(import.meta.filename)

/** The arguments of each operation on a path. `file` and the tree `folder` exist, and `absent` does not. */
const onPaths: Record<string, (paths: { file: string; folder: string; absent: string }) => unknown[]> = {
  access: ({ file }) => [file],
  appendFile: ({ file }) => [file, bytes],
  chmod: ({ file }) => [file, 0o600],
  chown: ({ file }) => [file, uid, gid],
  copyFile: ({ file, absent }) => [file, absent],
  cp: ({ folder, absent }) => [folder, absent, { recursive: true }],
  glob: ({ folder }) => ['**', { cwd: folder }],
  lchown: ({ file }) => [file, uid, gid],
  link: ({ file, absent }) => [file, absent],
  lstat: ({ file }) => [file],
  lutimes: ({ file }) => [file, 1, 1],
  mkdir: ({ absent }) => [join(absent, 'inner'), { recursive: true }],
  mkdtemp: ({ absent }) => [absent],
  mkdtempDisposable: ({ absent }) => [absent],
  mkstemp: ({ absent }) => [absent],
  open: ({ file }) => [file],
  opendir: ({ folder }) => [folder, { recursive: true }],
  readdir: ({ folder }) => [folder, { recursive: true }],
  readFile: ({ file }) => [file],
  readlink: ({ file, absent }) => (fs.symlinkSync(file, absent), [absent]),
  realpath: ({ file }) => [file],
  rename: ({ file, absent }) => [file, absent],
  rm: ({ folder }) => [folder, { recursive: true }],
  rmdir: ({ absent }) => (fs.mkdirSync(absent), [absent]),
  stat: ({ file }) => [file],
  statfs: ({ file }) => [file],
  symlink: ({ file, absent }) => [file, absent],
  truncate: ({ file }) => [file, 1],
  unlink: ({ file }) => [file],
  utimes: ({ file }) => [file, 1, 1],
  writeFile: ({ absent }) => [absent, bytes],
}

const onHandles: Record<string, (handle: FileHandle) => Promise<unknown>> = {
  appendFile: (handle) => handle.appendFile(bytes),
  chmod: (handle) => handle.chmod(0o600),
  chown: (handle) => handle.chown(uid, gid),
  createReadStream: (handle) => buffer(handle.createReadStream()),
  createWriteStream: (handle) => pipeline([bytes], handle.createWriteStream()),
  datasync: (handle) => handle.datasync(),
  read: (handle) => handle.read(),
  readableWebStream: (handle) => buffer(handle.readableWebStream()),
  readFile: (handle) => handle.readFile(),
  readLines: (handle) => Array.fromAsync(handle.readLines()),
  readv: (handle) => handle.readv([Buffer.alloc(1)]),
  stat: (handle) => handle.stat(),
  sync: (handle) => handle.sync(),
  truncate: (handle) => handle.truncate(1),
  utimes: (handle) => handle.utimes(1, 1),
  write: (handle) => handle.write(bytes),
  writeFile: (handle) => handle.writeFile(bytes),
  writev: (handle) => handle.writev([bytes]),
}

const root = t.testdir()

/** The clock jumps to the waiting timer if the loop cannot see `work`. A fast thread can finish first, so it runs several times. */
async function letsClockJump(work: (paths: Parameters<(typeof onPaths)[string]>[0]) => Promise<unknown>) {
  for (let run = 0; run < 10; run++) {
    const directory = fs.mkdtempSync(join(root, 'run'))
    const folder = join(directory, 'folder')
    const file = join(folder, 'inner', 'file')
    fs.mkdirSync(join(folder, 'inner'), { recursive: true })
    fs.writeFileSync(file, bytes)
    let hasFired = false
    using _ = setTimeout(() => (hasFired = true), 10_000)
    await work({ file, folder, absent: join(directory, 'absent') })
    if (hasFired) return true
  }
  return false
}

/** Reads and closes whatever an operation returns. */
async function finish(
  result: Partial<AsyncIterable<unknown> & AsyncDisposable & { handle: FileHandle }> | undefined,
) {
  if (result?.[Symbol.asyncIterator]) await Array.fromAsync(result as AsyncIterable<unknown>)
  else await (result?.handle ?? result)?.[Symbol.asyncDispose]?.()
}

// `lchmod` exists only on macOS, and `watch` waits for other programs.
const operations = Object.keys(files).filter((name) => !['constants', 'lchmod', 'watch'].includes(name))

t.test('every file operation of this Node.js is listed here', async (t) => {
  t.same(new Set(operations).difference(new Set(Object.keys(onPaths))), new Set())
  await using handle = await files.open(import.meta.filename)
  const methods = new Set(Object.getOwnPropertyNames(Object.getPrototypeOf(handle)))
  t.same(methods.difference(new Set(Object.keys(onHandles))), new Set(['constructor', 'getAsyncId', 'fd']))
})

t.test('no timer fires while an operation on a path runs', async (t) => {
  for (const name of operations) {
    const argumentsOf = onPaths[name]!
    const promised = Reflect.get(files, name)
    t.notOk(await letsClockJump(async (paths) => finish(await promised(...argumentsOf(paths)))), name)
    // These return a descriptor or have no callback.
    if (['open', 'mkstemp', 'mkdtempDisposable'].includes(name)) continue
    const withCallback = promisify(Reflect.get(fs, name))
    t.notOk(
      await letsClockJump(async (paths) => finish(await withCallback(...argumentsOf(paths)))),
      `${name} with a callback`,
    )
  }
})

t.test('no timer fires while an operation on an open file runs', async (t) => {
  for (const [name, work] of Object.entries(onHandles)) {
    const jumps = await letsClockJump(async ({ file }) => {
      await using handle = await files.open(file, 'r+')
      await work(handle)
    })
    t.notOk(jumps, name)
  }
})
