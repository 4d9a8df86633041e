import { execFile } from 'node:child_process'
import { basename, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'

const recorder = fileURLToPath(new URL('sync-recorder.c', import.meta.url))

/** Where the recorder is to write. */
export interface Recording {
  /** Folder to watch. */
  readonly under: string
  readonly journal: string
  /** Folder for what is removed, on the same file system. */
  readonly graves: string
}

/** Compiles the recorder into `directory`. See {@link compileLibrary}. */
export function compileRecorder(directory: string): Promise<string> {
  return compileLibrary(recorder, directory)
}

/**
 * Compiles the C file `source` into `directory`.
 *
 * @returns the library, to be preloaded
 * @throws if there is no C23 compiler, or no way to preload a library
 */
export async function compileLibrary(source: string, directory: string): Promise<string> {
  if (process.platform !== 'linux')
    throw new Error('this campaign preloads a library into the process that writes: it runs on Linux only')
  const library = join(directory, `${basename(source, '.c')}.so`)
  const compiler = process.env['CC'] ?? 'cc'
  try {
    await promisify(execFile)(compiler, [
      '-std=c23',
      '-O2',
      '-shared',
      '-fPIC',
      '-o',
      library,
      source,
      '-ldl',
      '-lpthread',
    ])
  } catch (cause) {
    throw new Error(
      `this campaign needs a C23 compiler, and '${compiler}' failed: install GCC 16, or set CC`,
      { cause },
    )
  }
  return library
}

/** Environment of a process whose syncs pass through `library`. */
export function preloading(library: string): Record<string, string> {
  const { LD_PRELOAD, LD_LIBRARY_PATH } = process.env
  return {
    // The loader splits this list at spaces, but not its search path.
    LD_PRELOAD: [basename(library), LD_PRELOAD].filter(Boolean).join(':'),
    LD_LIBRARY_PATH: [dirname(library), LD_LIBRARY_PATH].filter(Boolean).join(':'),
    // Syncs that go through a ring never pass the library.
    UV_USE_IO_URING: '0',
  }
}

/** Environment of a process that is recorded. */
export function recorded(library: string, { under, journal, graves }: Recording): Record<string, string> {
  return {
    ...preloading(library),
    QUORATE_RECORD_UNDER: under,
    QUORATE_RECORD_JOURNAL: journal,
    QUORATE_RECORD_GRAVES: graves,
  }
}
