import { fstatSync, statSync } from 'node:fs'
import { constants } from 'node:os'
import { tryLock } from 'fs-native-extensions'
import { LogError } from '../errors.ts'

/** What the lock uses of Deno. */
interface DenoRuntime {
  dlopen(
    library: string,
    symbols: object,
  ): {
    readonly symbols: {
      fcntl(fd: number, command: number, lock: Int16Array): number
      errnoLocation(): unknown
    }
    close(): void
  }
  readonly UnsafePointerView: new (pointer: unknown) => { getInt32(): number }
}

const [F_RDLCK, F_WRLCK, F_OFD_SETLK] = [0, 1, 37]

/**
 * Locks the whole open file `fd` until it is closed. The lock belongs to the open file: an open file description lock on Linux,
 * `flock` on macOS and `LockFileEx` on Windows.
 *
 * @param shared - shares the lock with other open files that do so
 * @returns `false` if another open file holds the lock
 * @throws LOG_LOCK_UNSUPPORTED, or the system's error
 */
export function tryLockFile(fd: number, { shared = false }: { readonly shared?: boolean } = {}): boolean {
  const { Deno: deno } = globalThis as { readonly Deno?: DenoRuntime }
  return deno === undefined ? tryLock(fd, { shared }) : tryLockInDeno(deno, fd, shared)
}

/**
 * Makes the addon's system call, because the addon needs a function of libuv whose absence ends a Deno process. Deno's own lock is
 * `flock`, which on Linux would not exclude a process of Node.js.
 */
function tryLockInDeno(deno: DenoRuntime, fd: number, shared: boolean): boolean {
  if (process.platform !== 'linux' || !isSystemDescriptor(fd)) {
    const message =
      'this runtime cannot lock a file: use Node.js, Bun, or Deno 2.9 or later on Linux with --allow-all'
    throw new LogError('LOG_LOCK_UNSUPPORTED', message, { platform: process.platform })
  }
  const libc = deno.dlopen('libc.so.6', {
    fcntl: { parameters: ['i32', 'i32', 'buffer'], result: 'i32' },
    errnoLocation: { name: '__errno_location', parameters: [], result: 'pointer' },
  })
  try {
    const errno = new deno.UnsafePointerView(libc.symbols.errnoLocation())
    // A `struct flock` of 32 bytes. Zeros after its type select the whole file.
    const lock = new Int16Array(16).fill(shared ? F_RDLCK : F_WRLCK, 0, 1)
    if (libc.symbols.fcntl(fd, F_OFD_SETLK, lock) === 0) return true
    const number = errno.getInt32()
    if (number === constants.errno.EAGAIN) return false
    const code = Object.entries(constants.errno).find(([, one]) => one === number)?.[0]
    throw Object.assign(new Error(`fcntl failed with ${code ?? number}`), { code })
  } finally {
    libc.close()
  }
}

/** A runtime may number its open files itself. The system call would then lock another file. */
function isSystemDescriptor(fd: number): boolean {
  const own = fstatSync(fd, { bigint: true })
  try {
    const system = statSync(`/proc/self/fd/${fd}`, { bigint: true })
    return system.dev === own.dev && system.ino === own.ino
  } catch {
    return false
  }
}
