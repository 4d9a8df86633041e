import { spawn, type ChildProcess } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { childNodeOptions } from '@quorate/testkit'
import { runProgram } from '../../src/cli/program.ts'

const program = fileURLToPath(new URL('../../src/bin.ts', import.meta.url))
/** Where the program keeps its compiled modules without the test runner's cache: not in the temporary directory, which tests leave as it was. */
const compileCache = fileURLToPath(new URL('../../node_modules/.cache/node-compile-cache', import.meta.url))

/** How a run of the program ended. */
export interface Outcome {
  readonly code: number | null
  readonly stdout: string
  readonly stderr: string
}

/** A run of the program. */
export interface Run {
  readonly child: ChildProcess
  /** Resolves when a node says that it can do its part. */
  readonly ready: Promise<void>
  /** Resolves when standard output has `text` in it; rejects if the program ends before. */
  printed(text: string): Promise<void>
  /** Resolves with the first line of standard output that is wanted; rejects if the program ends before. */
  line(isWanted: (line: string) => boolean): Promise<string>
  readonly outcome: Promise<Outcome>
  /** Ends the program at once, and waits until it writes to its directory no more. */
  kill(): Promise<Outcome>
}

/** Runs the program in this process, to its end: enough where neither signals nor another process matter. */
export async function run(args: readonly string[]): Promise<Outcome> {
  const output = { stdout: '', stderr: '' }
  const terminal = {
    print: (line: string) => void (output.stdout += `${line}\n`),
    writeLog: () => undefined,
    announce: () => undefined,
    interactive: false,
    signal: new AbortController().signal,
  }
  const fail = (line: string): void => void (output.stderr += `${line}\n`)
  return { code: await runProgram(args, terminal, fail), ...output }
}

/** How a process of the program differs from others. */
interface ProcessOptions {
  readonly env?: Readonly<Record<string, string>>
  /** The user it runs as, if this process may choose. @default this one */
  readonly uid?: number
  /** An open file for standard output. @default a pipe to this process */
  readonly stdout?: number | 'pipe'
}

/** Starts the program as a process of its own. */
export function start(args: readonly string[], options: ProcessOptions = {}): Run {
  const child = spawn(process.execPath, [program, ...args], {
    stdio: ['ignore', options.stdout ?? 'pipe', 'pipe', 'ipc'],
    env: { NODE_COMPILE_CACHE: compileCache, ...process.env, NODE_OPTIONS: childNodeOptions, ...options.env },
    ...(options.uid !== undefined && { uid: options.uid }),
  })
  const output = { stdout: '', stderr: '' }
  const { stdout, stderr } = child
  stdout?.setEncoding('utf8').on('data', (text: string) => (output.stdout += text))
  stderr?.setEncoding('utf8').on('data', (text: string) => (output.stderr += text))
  // It is the only message there is.
  const ready = new Promise<void>((resolve) => child.once('message', () => resolve()))
  const outcome = new Promise<Outcome>((resolve) => {
    child.once('close', (code) => resolve({ code, ...output }))
  })
  const line = (isWanted: (line: string) => boolean): Promise<string> =>
    new Promise((resolve, reject) => {
      const look = (): void => {
        const found = output.stdout.split('\n').slice(0, -1).find(isWanted)
        if (found === undefined) return
        stdout?.off('data', look)
        resolve(found)
      }
      stdout?.on('data', look)
      look()
      void outcome.then(({ stderr }) =>
        reject(new Error(`the program ended before it printed what was wanted: ${stderr}`)),
      )
    })
  const printed = async (text: string): Promise<void> => void (await line((one) => one.includes(text)))
  const kill = (): Promise<Outcome> => {
    child.kill('SIGKILL')
    return outcome
  }
  return { child, ready, printed, line, outcome, kill }
}

/** Runs the program as a process of its own, to its end. */
export function quorate(args: readonly string[], options: ProcessOptions = {}): Promise<Outcome> {
  return start(args, options).outcome
}
