import { spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join, resolve } from 'node:path'
import { createInterface } from 'node:readline'
import { pathToFileURL } from 'node:url'
import { buildBundles } from './build-bundles.ts'
import { usesVirtualTime } from './groups.ts'
import { killTree } from './kill-tree.ts'
import { endOfFile, type FileResult, resultOf } from './report.ts'

/** Options of {@link runFile} and {@link runShared}. */
export interface RunOptions {
  readonly cwd: string
  /** For each file. */
  readonly timeoutSeconds: number
  readonly env: NodeJS.ProcessEnv
  /** The Node.js that runs the test. @default this process's */
  readonly node?: string
  /** Kills the test. */
  readonly signal: AbortSignal
}

/** How a process has ended. */
interface Ending {
  /** What it wrote after the last {@link endOfFile}. */
  readonly output: string
  readonly seconds: number
  /** Its exit code or signal, as text. */
  readonly status: string
}

const tapManifest = import.meta.resolve('tap/package.json')
const mockManifest = createRequire(tapManifest).resolve('@tapjs/mock/package.json')
const mockLoader = new URL('dist/esm/import.mjs', pathToFileURL(mockManifest)).href
const preload = import.meta.resolve('./preload.ts')
export const preloadOption = `--import=${preload}`
const ownProcess = import.meta.resolve('./own-process.ts')
const virtualTime = import.meta.resolve('./virtual-time.ts')
const sharedProcess = join(import.meta.dirname, 'shared-process.ts')
let built: Promise<void> | undefined

/** The options of Node.js that prepare a process for `file`. */
function importsOf(file: string, { cwd }: RunOptions): string[] {
  const source = readFileSync(resolve(cwd, file), 'utf8')
  const loader = source.includes('.mockImport') ? `--import=${mockLoader}` : preloadOption
  return usesVirtualTime(source) ? [loader, `--import=${virtualTime}`] : [loader]
}

/** Runs a tap test file as a plain Node.js process, and kills every process that it leaves behind. */
export async function runFile(file: string, options: RunOptions): Promise<FileResult> {
  const args = [...importsOf(file, options), `--import=${ownProcess}`, file]
  const { output, seconds, status } = await runProcess(args, options)
  return resultOf(file, output, seconds, status === 'exit code 0' ? undefined : status)
}

/** Runs test files in one process, on the first one's clock, and reports each when it ends. After a failure, the remaining files get a new process. */
export async function runShared(
  files: readonly string[],
  options: RunOptions,
  onResult: (file: string, result: FileResult) => void,
): Promise<void> {
  const left = [...files]
  function report(output: string, seconds: number, fault?: string): void {
    const file = left.shift()!
    onResult(file, resultOf(file, output, seconds, fault))
  }
  while (left.length > 0 && !options.signal.aborted) {
    const args = [...importsOf(left[0]!, options), sharedProcess, ...left]
    const { output, seconds, status } = await runProcess(args, options, report)
    if (left.length > 0) report(output, seconds, status)
    else if (status !== 'exit code 0') {
      // An `exit` listener has failed, and any of the files may have added it.
      const name = `the process of ${files.join(', ')}`
      onResult(name, resultOf(name, output, seconds, status))
    }
  }
}

async function runProcess(
  args: readonly string[],
  { cwd, timeoutSeconds, env, signal, node = process.execPath }: RunOptions,
  onEndOfFile?: (output: string, seconds: number) => void,
): Promise<Ending> {
  await (built ??= buildBundles())
  const marker = randomUUID()
  const child = spawn(node, args, {
    cwd,
    env: {
      ...env,
      // Tests parse what their children print.
      FORCE_COLOR: undefined,
      TAP_TIMEOUT: String(timeoutSeconds),
      // tap would otherwise remove a test's directory before teardowns have closed it.
      TAP_SAVE_FIXTURE: '1',
      QUORATE_TEST_FILE: marker,
      QUORATE_TEST_PRELOAD: preload,
      QUORATE_TEST_RUNNER: String(process.pid),
      // Support code sets this too, which would count as a change of a shared process's environment.
      KAFKAJS_NO_PARTITIONER_WARNING: '1',
    },
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: process.platform !== 'win32',
  })
  const kill = (): void => killTree(child, `QUORATE_TEST_FILE=${marker}`)
  // tap reports its own timeout first, unless the test blocks the event loop.
  const timer = setTimeout(kill, timeoutSeconds * 1_100)
  let start = performance.now()
  const seconds = (): number => (performance.now() - start) / 1_000
  let output = ''
  for (const input of [child.stdout, child.stderr])
    createInterface({ input }).on('line', (line) => {
      if (onEndOfFile === undefined || line !== endOfFile) return void (output += `${line}\n`)
      onEndOfFile(output, seconds())
      output = ''
      start = performance.now()
      timer.refresh()
    })
  const closed = once(child, 'close')
  signal.addEventListener('abort', kill)
  if (signal.aborted) kill()
  const [exitCode, exitSignal] = await once(child, 'exit')
  signal.removeEventListener('abort', kill)
  kill()
  await closed
  clearTimeout(timer)
  return { output, seconds: seconds(), status: exitSignal ?? `exit code ${exitCode}` }
}
