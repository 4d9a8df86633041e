import { type ChildProcess, execFile } from 'node:child_process'
import { randomBytes, X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { get } from 'node:https'
import { join } from 'node:path'
import { json, text } from 'node:stream/consumers'
import type { TLSSocket } from 'node:tls'
import { fileURLToPath } from 'node:url'
import { freePort } from '@quorate/base/testing'
import { childNodeOptions, eventually, launch, terminate } from '@quorate/testkit'
import { makeAuthority } from '@quorate/testkit/authority'
import { parseAllDocuments } from 'yaml'

export const password = 'correct horse battery'
export const fileOf = (path: string) => fileURLToPath(new URL(`../../../${path}`, import.meta.url))

interface Probe {
  readonly httpGet: { readonly path: string }
  readonly periodSeconds: number
  readonly failureThreshold: number
}

const { spec } = parseAllDocuments(readFileSync(fileOf('deploy/shop/statefulset.yaml'), 'utf8'))
  .find((document) => document.get('kind') === 'StatefulSet')!
  .toJS() as {
  spec: {
    template: {
      spec: {
        containers: {
          command: string[]
          env: { name: string; value?: string }[]
          livenessProbe: Probe
          readinessProbe: Probe
        }[]
      }
    }
  }
}
const container = spec.template.spec.containers[0]!
export const { readinessProbe } = container
export const [livez, readyz] = [container.livenessProbe.httpGet.path, container.readinessProbe.httpGet.path]

/** The pods of the StatefulSet as processes, with their secrets, an archive and a payment provider. */
export async function shopCluster(cwd: string) {
  const authority = await makeAuthority()
  const ca = authority.certificate
  /** Writes the files of the secret, with a new certificate. */
  const renew = async (supportPassword = password) => {
    const hosts = [1, 2, 3].map((id) => `shop-${id}.shop-nodes`)
    const { certificate, key } = await authority.issue({ name: 'shop', hosts })
    const users = {
      admin: { password, role: 'admin' },
      support: { password: supportPassword, role: 'support' },
      monitor: { password, role: 'monitor' },
      prometheus: { password, role: 'monitor' },
    }
    const files = {
      'ca.crt': ca,
      'tls.crt': certificate,
      'tls.key': key,
      'users.json': JSON.stringify(users),
    }
    for (const [name, contents] of Object.entries(files)) writeFileSync(join(cwd, name), contents)
    return new X509Certificate(certificate).fingerprint
  }
  await renew()
  const program = fileURLToPath(import.meta.resolve('@quorate/server/bin'))
  writeFileSync(join(cwd, 'quorate'), `#!/bin/sh\nexec '${process.execPath}' '${program}' "$@"\n`, {
    mode: 0o755,
  })
  symlinkSync(fileOf('examples/shop/src'), join(cwd, 'src'))
  mkdirSync(join(cwd, 'site', 'archive'), { recursive: true })

  const provider = { failing: new Set<string>(), charged: [] as string[], refunded: [] as string[] }
  const server = createServer((request, response) => {
    void json(request).then((body) => {
      const { action, order } = body as { action: string; order: string }
      if (provider.failing.has(order)) return response.writeHead(500).end()
      provider[action === 'charge' ? 'charged' : 'refunded'].push(order)
      return response.end(action === 'charge' ? 'paid' : 'refunded')
    })
  })
  const paymentPort = await freePort()
  await once(server.listen(paymentPort, '127.0.0.1'), 'listening')

  const ports: Record<'quorum' | 'PORT' | 'OPERATOR_PORT' | 'MONITOR_PORT', number>[] = []
  for (const id of [1, 2, 3, 4, 5])
    ports[id] = {
      quorum: await freePort(),
      PORT: await freePort(),
      OPERATOR_PORT: await freePort(),
      MONITOR_PORT: await freePort(),
    }
  const addressOf = (id: number, kind: keyof (typeof ports)[number]) => `127.0.0.1:${ports[id]![kind]}`
  const shared = {
    NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'] ?? fileOf('examples/shop/node_modules/.cache'),
    NODE_OPTIONS: childNodeOptions,
    ARCHIVE: join(cwd, 'site', 'archive'),
    ARCHIVE_KEY: randomBytes(32).toString('base64'),
  }
  const [processes, logs] = [new Map<number, ChildProcess>(), new Map<number, string>()]

  const monitor = (id: number, path: string, user?: string) =>
    new Promise<{ status: number; body: string; fingerprint?: string }>((resolve) => {
      const failed = (error: Error) => resolve({ status: 0, body: error.message })
      get(
        `https://${addressOf(id, 'MONITOR_PORT')}${path}`,
        {
          ca,
          agent: false,
          headers: { host: `shop-${Math.min(id, 3)}.shop-nodes:9404` },
          ...(user && { auth: `${user}:${password}` }),
        },
        (response) => {
          const { fingerprint } = (response.socket as TLSSocket).getPeerCertificate()
          text(response).then((body) => resolve({ status: response.statusCode!, body, fingerprint }), failed)
        },
      ).on('error', failed)
    })
  const stop = (ids: readonly number[], signal: NodeJS.Signals = 'SIGKILL') =>
    Promise.all(ids.map((id) => terminate(processes.get(id)!, signal)))
  return {
    provider,
    addressOf,
    monitor,
    renew,
    stop,
    exitCodeOf: (id: number) => processes.get(id)!.exitCode,
    logOf: (id: number) => logs.get(id) ?? '',
    start(ids: readonly number[], more: Readonly<Record<string, string>> = {}) {
      for (const id of ids) {
        const { quorum: _, ...own } = ports[id]!
        const values: Record<string, string | number> = {
          ...own,
          NODE_ID: id,
          PEERS: [1, 2, 3, 4, 5]
            .slice(0, id > 3 ? 5 : 3)
            .map((peer) => addressOf(peer, 'quorum'))
            .join(),
          HOST: '127.0.0.1',
          DATA: `shop-${id}`,
          SECRETS: cwd,
          DRAIN_MS: container.env.find(({ name }) => name === 'DRAIN_MS')!.value!,
          BOOTSTRAP_UNTIL: 0,
          MAINTENANCE: '',
        }
        const ofManifest = Object.fromEntries(container.env.map(({ name }) => [name, String(values[name])]))
        const env = { ...ofManifest, ...shared, PAYMENT_URL: `http://127.0.0.1:${paymentPort}`, ...more }
        const words = container.command.slice(1).map((word) => word.replace('$(NODE_ID)', String(id)))
        const child = launch([process.execPath, ...words], { cwd, env, stdio: ['ignore', 'pipe', 'inherit'] })
        logs.set(id, '')
        child.stdout!.on('data', (chunk: Buffer) => logs.set(id, logs.get(id)! + chunk.toString()))
        processes.set(id, child)
      }
    },
    async ready(ids: readonly number[]) {
      for (const id of ids)
        await eventually(`node ${id} is ready`, async () => (await monitor(id, readyz)).status === 200)
    },
    async request(this: void, id: number, path: string, body?: object) {
      const response = await fetch(
        `http://${addressOf(id, 'PORT')}/${path}`,
        body && { method: 'POST', body: JSON.stringify(body) },
      )
      return { status: response.status, body: (await response.json()) as { state?: string; offset?: number } }
    },
    /** Runs a line in a shell that has the variables of docs/production.md. */
    shell(line: string, user = 'admin') {
      const env = {
        ...shared,
        PATH: `${cwd}:${process.env['PATH']}`,
        BOOTSTRAP: [1, 2, 3].map((id) => addressOf(id, 'OPERATOR_PORT')).join(),
        TLS_AUTHORITIES: 'ca.crt',
        ...(user && { SASL_USERNAME: user, SASL_PASSWORD: password }),
      }
      return new Promise<{ code: unknown; stdout: string; stderr: string }>((resolve) => {
        execFile('sh', ['-c', line], { cwd, env }, (error, stdout, stderr) =>
          resolve({ code: error?.code ?? 0, stdout, stderr }),
        )
      })
    },
    async [Symbol.asyncDispose]() {
      await stop([...processes.keys()])
      server.close().closeAllConnections()
    },
  }
}
