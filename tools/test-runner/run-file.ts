import { spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { buildBundles } from './build-bundles.ts'
import { killTree } from './kill-tree.ts'

/** The outcome of one test file. Counts are tap's assertions. */
export interface FileResult {
  readonly passed: number
  readonly failed: number
  /** The reason of each skipped test. */
  readonly skips: readonly string[]
  readonly seconds: number
  /** What explains the failure; empty if the file passed. */
  readonly details: string
}

/** Options of {@link runFile}. */
export interface RunOptions {
  readonly cwd: string
  readonly timeoutSeconds: number
  readonly env: NodeJS.ProcessEnv
  /** Kills the test. */
  readonly signal: AbortSignal
}

const maxDetailLines = 150
const tapManifest = import.meta.resolve('tap/package.json')
const mockManifest = createRequire(tapManifest).resolve('@tapjs/mock/package.json')
const mockLoader = new URL('dist/esm/import.mjs', pathToFileURL(mockManifest)).href
const preload = import.meta.resolve('./preload.ts')
let built: Promise<void> | undefined

/** Runs a tap test file as a plain Node.js process, and kills every process that it leaves behind. */
export async function runFile(
  file: string,
  { cwd, timeoutSeconds, env, signal }: RunOptions,
): Promise<FileResult> {
  await (built ??= buildBundles())
  const start = performance.now()
  const marker = randomUUID()
  const needsMocks = readFileSync(resolve(cwd, file), 'utf8').includes('.mockImport')
  const child = spawn(process.execPath, [`--import=${needsMocks ? mockLoader : preload}`, file], {
    cwd,
    // With this variable tap keeps a test's directory, which it would otherwise remove before teardowns have closed it.
    env: {
      ...env,
      TAP_TIMEOUT: String(timeoutSeconds),
      TAP_SAVE_FIXTURE: '1',
      QUORATE_TEST_FILE: marker,
      QUORATE_TEST_PRELOAD: preload,
    },
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: process.platform !== 'win32',
  })
  let output = ''
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text) => (output += text))
  const closed = once(child, 'close')
  const kill = (): void => killTree(child, `QUORATE_TEST_FILE=${marker}`)
  // tap reports its own timeout first, unless the test blocks the event loop.
  const timer = setTimeout(kill, timeoutSeconds * 1_100)
  signal.addEventListener('abort', kill)
  if (signal.aborted) kill()
  const [exitCode, exitSignal] = await once(child, 'exit')
  clearTimeout(timer)
  signal.removeEventListener('abort', kill)
  kill()
  await closed

  const summary = /^# \{ total: .*\}$/gm.exec(output)?.[0] ?? ''
  const count = (name: string): number => Number(new RegExp(`${name}: (\\d+)`).exec(summary)?.[1] ?? 0)
  const skips = [...output.matchAll(/^(?: *ok \d+ - |1\.\.0)(.*?) ?# SKIP ?(.*)$/gm)].map(
    ([, title = '', reason = '']) => reason || title,
  )
  const isComplete = exitCode === 0 && (summary !== '' || skips.length > 0)
  const failed = Math.max(count('fail'), Number(!isComplete))
  const ending = `${file} ended with ${exitSignal ?? `exit code ${exitCode}`}`
  const details = failed === 0 ? '' : `${failureLines(output).join('\n')}\n${ending}`
  return { passed: count('pass'), failed, skips, seconds: (performance.now() - start) / 1_000, details }
}

/** The output without passed assertions and TAP's framing. */
function failureLines(output: string): string[] {
  const lines = output
    .split('\n')
    .filter((line) => !/^ *(ok \d|# Subtest|1\.\.\d|TAP version|# time=|$)/.test(line))
  const omitted = lines.length - maxDetailLines
  return omitted > 0 ? [...lines.slice(0, maxDetailLines), `(${omitted} more lines)`] : lines
}
