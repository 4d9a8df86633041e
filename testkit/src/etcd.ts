import { type ChildProcess, execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { type IncomingMessage, request as httpRequest } from 'node:http'
import { request as httpsRequest } from 'node:https'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { text } from 'node:stream/consumers'
import { freeAddress } from '@quorate/base/testing'
import { launch, terminate } from './process.ts'
import { eventually } from './until.ts'

/** Members of an etcd of a test's own. */
export interface EtcdServers extends AsyncDisposable {
  readonly endpoints: readonly string[]
  /** Ends a member at once. */
  kill(member: number): Promise<void>
  /** Starts it again with what is on its disk. @returns when it takes requests */
  start(member: number): Promise<void>
  /** Asks the first member by its JSON gateway: `auth/user/add`. @throws Error with what it says, if it refuses */
  readonly ask: (path: string, body: object, token?: string) => Promise<unknown>
}

/** What a test says when it is skipped. */
export const notInstalled = 'etcd is not installed: `apt install etcd-server`, or put `etcd` on the PATH'

/** The path of etcd, if it is installed. @throws if it is not and QUORATE_REQUIRE_PROGRAMS is 1 */
export function findEtcd(): string | undefined {
  return find('etcd', notInstalled)
}

/** What a test of snapshots says when it is skipped. */
export const noEtcdctl = 'etcdctl is not installed: `apt install etcd-client`, or put it on the PATH'

/** Like {@link findEtcd}, for `etcdctl`. */
export function findEtcdctl(): string | undefined {
  return find('etcdctl', noEtcdctl)
}

function find(program: string, ifMissing: string): string | undefined {
  const places = (process.env['PATH'] ?? '').split(delimiter).map((place) => join(place, program))
  const found = places.find((file) => existsSync(file))
  if (found === undefined && process.env['QUORATE_REQUIRE_PROGRAMS'] === '1') throw new Error(ifMissing)
  return found
}

/**
 * Makes a cluster of `count` members below `directory`, and starts it.
 *
 * @param tls - of its members and, in these tests, of their clients too: whoever has no certificate is not let in
 * @param settings - words that etcd is started with, beside those it needs
 * @param snapshot - a file of `etcdctl snapshot save`, from which the members start
 * @throws Error if there is no etcd
 */
export async function startEtcd(
  count = 1,
  directory: string = tmpdir(),
  tls?: Readonly<Record<'ca' | 'cert' | 'key', string | Buffer>>,
  settings: readonly string[] = [],
  snapshot?: string,
): Promise<EtcdServers> {
  const program = findEtcd()
  if (program === undefined) throw new Error(notInstalled)
  const home = mkdtempSync(join(directory, 'etcd-'))
  const endpoints = await Promise.all(Array.from({ length: count }, freeAddress))
  const peers = await Promise.all(endpoints.map(freeAddress))
  const cluster = peers.map((peer, member) => `m${member}=http://${peer}`).join(',')
  const scheme = tls === undefined ? 'http' : 'https'
  const secured = Object.entries({ 'trusted-ca-file': tls?.ca, 'cert-file': tls?.cert, 'key-file': tls?.key })
  const tlsOptions = secured.flatMap(([option, pem]) => {
    if (pem === undefined) return []
    writeFileSync(join(home, option), pem)
    return [`--${option}=${join(home, option)}`]
  })
  const running: ChildProcess[] = []
  const start = async (member: number): Promise<void> => {
    const [client, peer] = [`${scheme}://${endpoints[member]}`, `http://${peers[member]}`]
    const options = {
      name: `m${member}`,
      'data-dir': join(home, `m${member}`),
      'listen-client-urls': client,
      'advertise-client-urls': client,
      'listen-peer-urls': peer,
      'initial-advertise-peer-urls': peer,
      'initial-cluster': cluster,
      'log-level': 'error',
    }
    const words = [...Object.entries(options).map(([name, value]) => `--${name}=${value}`), ...settings]
    if (snapshot !== undefined && !existsSync(options['data-dir'])) {
      const identity = words.filter((word) => /^--(?:name|data-dir|initial-)/.test(word))
      // Since etcd 3.6, only `etcdutl` restores.
      const tool = existsSync(`${program}utl`) ? `${program}utl` : 'etcdctl'
      execFileSync(tool, ['snapshot', 'restore', snapshot, ...identity], { stdio: 'pipe' })
    }
    if (tls !== undefined) words.push('--client-cert-auth', ...tlsOptions)
    running[member] = launch([program, ...words], { stdio: 'ignore' })
  }
  const kill = (member: number): Promise<void> => terminate(running[member]!)
  const ask = async (path: string, body?: object, endpoint = endpoints[0], token = ''): Promise<unknown> => {
    const headers = token === '' ? {} : { authorization: token }
    // A test may give the members a certificate for another address.
    const trust = { ...tls, checkServerIdentity: () => undefined }
    const options = { method: body === undefined ? 'GET' : 'POST', agent: false, headers, ...trust }
    const request = tls === undefined ? httpRequest : httpsRequest
    const asking = request(`${scheme}://${endpoint}/${path}`, options).end(body && JSON.stringify(body))
    const [answer] = (await once(asking, 'response')) as [IncomingMessage]
    const said = await text(answer)
    if (answer.statusCode !== 200) throw new Error(`${path}: ${said}`)
    return JSON.parse(said)
  }
  const healthy = (endpoint: string): Promise<void> =>
    eventually(`etcd at ${endpoint} is healthy`, () => ask('health', undefined, endpoint))
  await Promise.all(endpoints.map((_, member) => start(member)))
  for (const endpoint of endpoints) await healthy(endpoint)
  return {
    endpoints,
    ask: (path, body, token) => ask(`v3/${path}`, body, undefined, token),
    kill,
    async start(member) {
      await start(member)
      await healthy(endpoints[member]!)
    },
    async [Symbol.asyncDispose]() {
      await Promise.all(endpoints.map((_, member) => kill(member)))
      rmSync(home, { recursive: true, force: true })
    },
  }
}
