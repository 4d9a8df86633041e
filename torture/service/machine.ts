import { renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freeAddress } from '@quorate/base/testing'
import { eventually, type FaultProxy, Process, startProxy } from '@quorate/testkit'
import type { PostgresqlServer } from '@quorate/testkit/postgresql'
import type { Operations } from './node.ts'
import { peers, type ServiceTask } from './task.ts'

/** What the three machines share. */
export interface Site {
  readonly directory: string
  /** The address of each name. */
  readonly hosts: Record<string, string>
  readonly bucket: ServiceTask['bucket']
  readonly database: PostgresqlServer['connection'] | undefined
  readonly providers: ServiceTask['providers']
}

/** A process, its directory, and the proxy through which the others reach it, or through which it reaches PostgreSQL. */
export class Machine {
  readonly id: number
  readonly path: string
  readonly process: Process<Operations, ServiceTask>
  version = 1
  readonly #site: Site
  readonly #proxies: FaultProxy[] = []
  #place: Pick<ServiceTask, 'listen' | 'hosts' | 'database'> | undefined

  constructor(id: number, site: Site) {
    this.id = id
    this.#site = site
    this.path = join(site.directory, `node-${id}`, 'data')
    this.process = new Process(join(import.meta.dirname, 'node.ts'), join(site.directory, `node-${id}`))
  }

  /** Its open connections carry nothing any more, and do not close. */
  silence(): void {
    this.#proxies.at(-1)?.silence()
  }

  /** Gives the next process a new address. Packets to the old one are dropped. */
  async move(): Promise<void> {
    const { directory, hosts, database } = this.#site
    this.silence()
    this.#proxies.at(-1)?.toServer.cut()
    const listen = await freeAddress()
    const own = { host: '127.0.0.1', port: Number(listen.split(':')[1]) }
    const proxy = await startProxy(database === undefined ? own : { path: `${database.host}/.s.PGSQL.5432` })
    this.#proxies.push(proxy)
    const file = join(directory, 'hosts.json')
    hosts[peers[this.id]!] = `127.0.0.1:${proxy.port}`
    writeFileSync(`${file}.new`, JSON.stringify(hosts))
    renameSync(`${file}.new`, file)
    this.#place = {
      listen,
      hosts: file,
      ...(database && { database: { ...database, host: '127.0.0.1', port: proxy.port } }),
    }
  }

  /** Kills the process if it runs, and starts another. */
  async start(): Promise<void> {
    const { id, version, path, process } = this
    const { bucket, providers } = this.#site
    await process.restart({ id, version, path, bucket, providers, ...this.#place })
    await eventually('the readers run', () => process.call('start').then(() => true))
  }

  async deploy(version: number): Promise<void> {
    await this.process.call('close')
    this.version = version
    await this.start()
  }

  async close(): Promise<void> {
    await this.process.kill()
    for (const proxy of this.#proxies) proxy.close()
  }
}
