import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { freePort } from '@quorate/base/testing'
import { until } from '@quorate/testkit'
import { makeAuthority } from '@quorate/testkit/authority'
import type { Test } from 'tap'
import { run, type Run } from '../cli/quorate.ts'
import { type Home, homeIn, type HomeOptions } from './home.ts'

/** Three controllers that run, each as a process, and whatever is started beside them. */
export interface Cluster {
  readonly ports: Readonly<Record<1 | 2 | 3, number>>
  readonly homes: Readonly<Record<1 | 2 | 3, Home>>
  /** The processes of the three. */
  readonly runs: Record<1 | 2 | 3, Run>
  /** Where a node of its own is kept. Its controllers are those of the cluster, if nothing else is said. */
  home(name: string, options: Partial<HomeOptions> & Pick<HomeOptions, 'id'>): Promise<Home>
  /** Gives `name` a certificate, until tomorrow if nothing else is said. @returns the line of the config file that has a node use it */
  tls(name: string, until?: Date): Promise<string>
  /** Starts a node, which ends with the test. */
  start(home: Home): Run
}

/** Starts three controllers, of which the first is the active one. */
export async function startCluster(t: Test, directory: string): Promise<Cluster> {
  const [one, two, three] = [await freePort(), await freePort(), await freePort()] as const
  const ports = { 1: one, 2: two, 3: three }
  const start = (home: Home): Run => {
    const started = home.start()
    t.teardown(() => started.kill())
    return started
  }
  const open = async (id: 1 | 2 | 3): Promise<{ readonly home: Home; readonly run: Run }> => {
    const home = homeIn(join(directory, `${id}`), { id, port: ports[id], controllers: ports })
    await home.format()
    return { home, run: start(home) }
  }
  const authority = await makeAuthority()
  const opened = await Promise.all([open(1), open(2), open(3)])
  await Promise.all(opened.map(({ run }) => run.ready))
  await run(['quorum', 'transfer', '1', '--bootstrap', `127.0.0.1:${one}`])
  const [first, second, third] = opened
  return {
    ports,
    homes: { 1: first.home, 2: second.home, 3: third.home },
    runs: { 1: first.run, 2: second.run, 3: third.run },
    async home(name, options) {
      const port = options.port ?? (await freePort())
      return homeIn(join(directory, name), { controllers: ports, ...options, port })
    },
    async tls(name, end) {
      const issued = await authority.issue({ name, ...(end && { until: end }) })
      const files = { certificate: `${name}.crt`, key: `${name}.key`, authorities: 'authority.crt' }
      for (const [part, file] of Object.entries(files))
        await writeFile(join(directory, file), issued[part as keyof typeof files])
      const { certificate, key, authorities } = files
      return `tls: { certificate: ../${certificate}, key: ../${key}, authorities: ../${authorities} }\n`
    },
    start,
  }
}

/** Resolves with the first line of what `quorate describe quorum` says, once `pattern` is found in it. */
export async function described(
  ports: Readonly<Record<1 | 2 | 3, number>>,
  pattern: RegExp,
): Promise<string> {
  const bootstrap = Object.values(ports).map((port) => `127.0.0.1:${port}`)
  let line = ''
  await until(
    async () => {
      const { stdout } = await run(['describe', 'quorum', '--bootstrap', bootstrap.join(',')])
      line = stdout.split('\n')[0]!
      return pattern.test(line)
    },
    { maxPauseMs: 200 },
  )
  return line
}

/** Repeats a `quorate quorum` command until there are `count` voters. On a busy machine it can time out, with or without its effect. */
export async function changeVoters(
  { ports }: Cluster,
  count: number,
  command: readonly string[],
): Promise<void> {
  const bootstrap = ['--bootstrap', `127.0.0.1:${ports[1]}`]
  await until(
    async () => {
      await run(['quorum', ...command, ...bootstrap])
      return (await run(['describe', 'quorum', ...bootstrap])).stdout.includes(`voters: ${count},`)
    },
    { maxPauseMs: 200 },
  )
}
