import { freePort } from '@quorate/base/testing'
import { eventually, launch, terminate } from '@quorate/testkit'

/** A runtime or a tool, set up in an installed project. */
export interface Platform {
  readonly version: string
  /** Runs the README's example in `cwd`. @returns its output */
  runExample(cwd: string): Promise<string>
  /** The commands that together serve programs/member.mjs, in one process for each port. A command gets its `port` as `PORT`. */
  servers(ports: readonly number[]): { readonly command: readonly string[]; readonly port?: number }[]
}

/** An error of the application, as it crosses HTTP. */
export interface CallError {
  readonly code?: string
  readonly details?: Readonly<Record<string, unknown>>
  readonly stack?: string
}

/** One process of the application. */
export interface Member {
  readonly pid: number
  /** @throws Error whose `cause` is a {@link CallError}, if the call failed in the application */
  call(call: string, input?: unknown): Promise<unknown>
}

/** Running processes, which end when this is disposed of. */
export interface Members extends AsyncDisposable {
  readonly members: readonly Member[]
  /** What they have printed. */
  output(): string
}

/** Starts `count` processes of the application in `cwd`, and waits until each responds. None has opened its store. */
export async function startMembers(
  platform: Pick<Platform, 'servers'>,
  count: number,
  cwd: string,
): Promise<Members> {
  const ports = await Promise.all(Array.from({ length: count }, () => freePort()))
  let output = ''
  const children = platform.servers(ports).map(({ command, port }) => {
    const child = launch(command, { cwd, env: { ...process.env, PORT: String(port) } })
    for (const stream of [child.stdout!, child.stderr!])
      stream.setEncoding('utf8').on('data', (text: string) => (output += text))
    return child
  })
  const stop = async (): Promise<void> => void (await Promise.all(children.map((child) => terminate(child))))
  const memberAt = async (port: number): Promise<Member> => {
    async function call(name: string, input?: unknown): Promise<unknown> {
      const body = JSON.stringify({ call: name, input })
      const signal = AbortSignal.timeout(60_000)
      const response = await fetch(`http://127.0.0.1:${port}/`, { method: 'POST', body, signal }).catch(
        (cause: unknown) => Promise.reject(new Error(`${name} got no response\n${output}`, { cause })),
      )
      if (!response.ok) throw new Error(`${name} got status ${response.status}\n${output}`)
      const { result, error } = (await response.json()) as { result?: unknown; error?: CallError }
      if (error !== undefined) throw new Error(`${name} failed: ${error.stack}`, { cause: error })
      return result
    }
    await eventually(`port ${port} responds`, () => call('pid'), { timeoutMs: 60_000 })
    return { pid: (await call('pid')) as number, call }
  }
  try {
    const members = await Promise.all(ports.map(memberAt))
    return { members, output: () => output, [Symbol.asyncDispose]: stop }
  } catch (error) {
    await stop()
    throw error
  }
}
