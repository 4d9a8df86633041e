import { execFile } from 'node:child_process'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { freePort } from '@quorate/base/testing'
import { type FaultProxy, Process, startProxy } from '@quorate/testkit'
import { makeAuthority } from '@quorate/testkit/authority'
import { compileLibrary, preloading } from '../log/sync-recorder.ts'
import type { Operations, Task } from './node.ts'

const ids = [1, 2, 3]
const program = fileURLToPath(import.meta.resolve('@quorate/server/bin'))
const inDays = (days: number): Date => new Date(Date.now() + days * 86_400_000)

/** Three voters that reach each other through proxies, and the ways to break and repair them. */
export type Site = Awaited<ReturnType<typeof openSite>>

/** Prepares the voters, and does not start them. Disposing of the result kills them. */
export async function openSite(directory: string) {
  const library = await compileLibrary(join(import.meta.dirname, 'hanging-sync.c'), directory)
  const authority = await makeAuthority()
  const filesOf = (holder: number | 'operator') => ({
    certificate: join(directory, `${holder}.crt`),
    key: join(directory, `${holder}.key`),
    authorities: join(directory, `${holder}-ca.crt`),
  })
  const issue = async (holder: number | 'operator', validDays: number): Promise<void> => {
    const texts = await authority.issue({ name: `${holder}`, from: inDays(-2), until: inDays(validDays) })
    for (const name of ['certificate', 'key', 'authorities'] as const)
      writeFileSync(filesOf(holder)[name], texts[name])
  }
  for (const holder of [...ids, 'operator' as const]) await issue(holder, 5)

  const ports = new Map<number, number>()
  for (const id of ids) ports.set(id, await freePort())
  const proxies = new Map<string, FaultProxy>()
  for (const from of ids)
    for (const [to, port] of ports)
      if (from !== to) proxies.set(`${from} ${to}`, await startProxy({ host: '127.0.0.1', port }))
  const addressOf = (from: number, to: number): string =>
    `127.0.0.1:${proxies.get(`${from} ${to}`)?.port ?? ports.get(to)}`
  const hangFile = (id: number): string => join(directory, `hang-${id}`)
  const nodes = ids.map((id) => {
    const home = join(directory, `node-${id}`)
    const peers = Object.fromEntries(ids.map((to) => [to, addressOf(id, to)]))
    const env = { ...preloading(library), QUORATE_HANG_FILE: hangFile(id) }
    const task = { id, path: join(home, 'store'), peers, files: filesOf(id) }
    return new Process<Operations, Task>(join(import.meta.dirname, 'node.ts'), home, { task, env })
  })

  return {
    nodes,
    issue,
    /** @returns the repair */
    hangDisk(id: number): () => void {
      writeFileSync(hangFile(id), '')
      return () => rmSync(hangFile(id))
    },
    /** Drops everything between two nodes. @returns the repair */
    block(one: number, other: number): () => void {
      const both = [proxies.get(`${one} ${other}`)!, proxies.get(`${other} ${one}`)!]
      const repairs = both.flatMap(({ toServer, toClient }) => [toServer.cut(), toClient.cut()])
      return () => repairs.forEach((repair) => repair())
    },
    /** The output of `quorate store status` with the address of this node alone. */
    async status(id: number): Promise<string> {
      const { certificate, key, authorities } = filesOf('operator')
      const env = { TLS_CERTIFICATE: certificate, TLS_KEY: key, TLS_AUTHORITIES: authorities }
      const words = [program, 'store', 'status', '--bootstrap', addressOf(id, id)]
      return (await promisify(execFile)(process.execPath, words, { env })).stdout
    },
    async [Symbol.asyncDispose](): Promise<void> {
      await Promise.all(nodes.map((node) => node.kill()))
      for (const proxy of proxies.values()) proxy.close()
    },
  }
}
