import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import {
  chownSync,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { createInterface } from 'node:readline'

/** A PostgreSQL of a test's own, reached by a socket in its directory. */
export interface PostgresqlServer extends AsyncDisposable {
  /** For `new Pool(connection)`. */
  readonly connection: { readonly host: string; readonly user: string; readonly database: string }
  /** Ends every process of it at once, as a power cut does. */
  kill(): Promise<void>
  /** Begins again with what is on its disk. @returns when it takes connections */
  start(): Promise<void>
}

/** What a test says when it is skipped. */
export const notInstalled =
  'PostgreSQL is not installed: `apt install postgresql`, or put its `initdb` on the PATH'

/** The directory of PostgreSQL's programs, if it is installed. @throws if it is not and QUORATE_REQUIRE_PROGRAMS is 1 */
export function findPostgresql(): string | undefined {
  const debian = globSync('/usr/lib/postgresql/*/bin').toSorted().toReversed()
  const places = [...(process.env['PATH'] ?? '').split(delimiter), ...debian]
  const found = places.find((place) => existsSync(join(place, 'initdb')))
  if (found === undefined && process.env['QUORATE_REQUIRE_PROGRAMS'] === '1') throw new Error(notInstalled)
  // There may be links to some of them.
  return found && dirname(realpathSync(join(found, 'initdb')))
}

/**
 * Makes a server below `directory`, and starts it.
 *
 * @param settings - as `postgres -c` takes them; without `fsync=off` it is as durable as it is in production
 * @param primary - what it follows, until it is promoted. @default none
 * @throws Error if there is none
 */
export async function startPostgresql(
  directory: string = tmpdir(),
  settings: readonly string[] = ['fsync=off'],
  primary?: PostgresqlServer,
): Promise<PostgresqlServer> {
  const programs = findPostgresql()
  if (programs === undefined) throw new Error(notInstalled)
  const home = mkdtempSync(join(directory, 'pg-'))
  const data = join(home, 'data')
  mkdirSync(data, { mode: 0o700 })
  // It refuses to run as root.
  const user = process.getuid?.() === 0 ? unprivilegedUser() : undefined
  if (user !== undefined) for (const path of [home, data]) chownSync(path, user.uid, user.gid)
  const common = ['-D', data, '-U', 'postgres', '--no-sync']
  const [program, options] =
    primary === undefined
      ? ['initdb', ['--auth=trust', '--encoding=UTF8', '--no-locale']]
      : ['pg_basebackup', ['-h', primary.connection.host, '--write-recovery-conf', '--checkpoint=fast']]
  const make = { ...user, cwd: home, stdio: 'pipe', encoding: 'utf8' } as const
  execFileSync(join(programs, program), [...common, ...options], make)

  let server: ChildProcess | undefined
  const start = async (): Promise<void> => {
    const options = [
      'listen_addresses=',
      `unix_socket_directories=${home}`,
      'max_connections=200',
      ...settings,
    ]
    const words = ['-D', data, ...options.flatMap((option) => ['-c', option])]
    // What was killed holds its memory until its last process has noticed.
    while (!(await isReady((server = spawn(join(programs, 'postgres'), words, { ...user, cwd: home })))));
  }
  const end = async (signal: 'SIGKILL' | 'SIGTERM'): Promise<void> => {
    if (server === undefined || server.exitCode !== null || server.signalCode !== null) return
    const ended = once(server, 'exit')
    server.kill(signal)
    await ended
  }
  // A test that dies leaves nothing behind that runs.
  const quit = (): void => void server?.kill('SIGQUIT')
  process.once('exit', quit)
  await start()
  return {
    connection: { host: home, user: 'postgres', database: 'postgres' },
    kill: () => end('SIGKILL'),
    start,
    async [Symbol.asyncDispose]() {
      // `pool.end()` resolves before its connections have closed, and they emit an error if the server ends them first.
      const force = setTimeout(() => server?.kill('SIGINT'), 2_000)
      await end('SIGTERM')
      clearTimeout(force)
      process.off('exit', quit)
      rmSync(home, { recursive: true, force: true })
    },
  }
}

/** @returns false if it ended instead */
async function isReady(server: ChildProcess): Promise<boolean> {
  const lines = createInterface(server.stderr!)
  for await (const line of lines) {
    // One that follows takes 'read-only connections'.
    if (!/ready to accept .*connections/.test(line)) continue
    // Nobody reads the rest, and a pipe that is full would stop it.
    server.stderr!.resume()
    return true
  }
  return false
}

function unprivilegedUser(): { readonly uid: number; readonly gid: number } {
  const users = readFileSync('/etc/passwd', 'utf8')
    .split('\n')
    .map((line) => line.split(':'))
  const found = users.find(([name]) => name === 'postgres') ?? users.find(([name]) => name === 'nobody')
  if (found === undefined)
    throw new Error('PostgreSQL does not run as root, and there is no user postgres or nobody')
  return { uid: Number(found[2]), gid: Number(found[3]) }
}
