import { type ChildProcess, type Serializable, spawn, type SpawnOptions } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'

const preload = process.env['QUORATE_TEST_PRELOAD']

/**
 * `NODE_OPTIONS` for a process that runs the repository's sources. It replaces the loaders that tap's runner passes on. Under
 * `pnpm test` it has that runner's preload, which saves a third of the process's start.
 */
export const childNodeOptions: string = preload === undefined ? '' : `--import=${preload}`

const running = new Set<ChildProcess>()
let isCleanupInstalled = false

/** Not done on import, because a signal handler changes how a program that launches nothing stops. */
function installCleanup(): void {
  if (isCleanupInstalled) return
  isCleanupInstalled = true
  process.on('exit', () => {
    for (const child of running) child.kill('SIGKILL')
  })
  process.on('SIGINT', () => process.exit(130))
  process.on('SIGTERM', () => process.exit(143))
}

/** Starts a process that does not outlive this one. */
export function launch([program, ...args]: readonly string[], options: SpawnOptions = {}): ChildProcess {
  installCleanup()
  const child = spawn(program!, args, options)
  running.add(child)
  child.once('close', () => running.delete(child))
  return child
}

/** Signals a launched process, unless it has ended, and waits until its output is complete. */
export async function terminate(child: ChildProcess, signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
  if (!running.has(child)) return
  child.kill(signal)
  await once(child, 'close')
}

/** Runs a process for at most 10 minutes. @returns its standard output and error @throws Error with them, unless the exit code is 0 */
export async function outputOf(
  command: readonly string[],
  input = '',
  options: SpawnOptions = {},
): Promise<string> {
  const child = launch(command, { timeout: 600_000, killSignal: 'SIGKILL', ...options })
  let output = ''
  for (const stream of [child.stdout!, child.stderr!])
    stream.setEncoding('utf8').on('data', (text: string) => (output += text))
  // The exit code reports a process that ends without reading.
  child.stdin!.on('error', () => undefined).end(input)
  const [code, signal] = (await once(child, 'close')) as [number | null, string | null]
  if (code === 0) return output
  throw new Error(`${command.join(' ')} ended with ${signal ?? code}:\n${output}`)
}

/** The Node.js for the program `file`. A checkout of an earlier release can have its own, and have faults on any other. */
export function nodeFor(file: string): string {
  const folder = dirname(file)
  if (folder === file) return process.execPath
  if (!existsSync(join(folder, 'pnpm-workspace.yaml'))) return nodeFor(folder)
  const own = join(folder, 'node_modules', '.bin', 'node')
  return existsSync(own) ? own : process.execPath
}

/** Launches a Node.js program with an IPC channel and the {@link childNodeOptions}. */
export function startChild(
  file: string,
  args: readonly string[] = [],
  execArgv: readonly string[] = [],
  {
    env,
    serialization,
    stdio = ['ignore', 'inherit', 'inherit', 'ipc'],
  }: Pick<SpawnOptions, 'env' | 'serialization' | 'stdio'> = {},
): ChildProcess {
  return launch([nodeFor(file), ...execArgv, file, ...args], {
    stdio,
    serialization,
    env: { ...process.env, NODE_OPTIONS: childNodeOptions, ...env },
  })
}

/** The next IPC message of `child`. @throws Error if it exits first */
export async function nextMessage(child: ChildProcess): Promise<unknown> {
  const over = new AbortController()
  const { signal } = over
  const ended = once(child, 'exit', { signal }).then(([code, killedBy]) => {
    throw new Error(`a process ended with ${killedBy ?? `exit code ${code}`}`)
  })
  try {
    const [message] = (await Promise.race([once(child, 'message', { signal }), ended])) as [unknown]
    return message
  } finally {
    over.abort()
  }
}

/** Sends `child` an IPC message. @returns its next message @throws Error if it exits first */
export function ask(child: ChildProcess, message: Serializable = 'report'): Promise<unknown> {
  const answer = nextMessage(child)
  child.send(message, () => undefined)
  return answer
}
