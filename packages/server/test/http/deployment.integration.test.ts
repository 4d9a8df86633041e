import { execFile, spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { freePort } from '@quorate/base/testing'
import { childNodeOptions, eventually } from '@quorate/testkit'
import { makeAuthority } from '@quorate/testkit/authority'
import t from 'tap'
import { parseAllDocuments } from 'yaml'
import { readIdentity } from '../../src/directory/identity.ts'
import { run, start } from '../cli/quorate.ts'
import { singleNode } from '../cli/single-node.ts'
import { deployed, get, skipWithout } from './support.ts'

interface Container {
  readonly command: readonly string[]
  readonly livenessProbe: { readonly httpGet: { readonly path: string } }
  readonly readinessProbe: { readonly httpGet: { readonly path: string } }
}

const manifest = parseAllDocuments(readFileSync(deployed('kubernetes/quorate.yaml'), 'utf8'))
const ofKind = (kind: string): unknown => manifest.find((document) => document.get('kind') === kind)!.toJS()
const { data } = ofKind('ConfigMap') as { data: { 'node.yaml': string } }
const { spec } = ofKind('StatefulSet') as { spec: { template: { spec: { containers: [Container] } } } }
const [container] = spec.template.spec.containers

/** An environment with `quorate` and the entry point on the PATH, as in the image. */
function install(root: string): NodeJS.ProcessEnv {
  const program = fileURLToPath(new URL('../../src/bin.ts', import.meta.url))
  writeFileSync(join(root, 'quorate'), `#!/bin/sh\nexec '${process.execPath}' '${program}' "$@"\n`, {
    mode: 0o755,
  })
  return {
    PATH: `${root}:${deployed('')}:${process.env['PATH']}`,
    NODE_OPTIONS: childNodeOptions,
    NODE_COMPILE_CACHE:
      process.env['NODE_COMPILE_CACHE'] ??
      fileURLToPath(new URL('../../node_modules/.cache/node-compile-cache', import.meta.url)),
  }
}

function launch([command, ...args]: readonly string[], env: NodeJS.ProcessEnv) {
  const child = spawn(command!, args, { env, stdio: ['ignore', 'ignore', 'inherit'] })
  const exited = once(child, 'exit')
  const stop = async (signal: NodeJS.Signals): Promise<unknown> => {
    child.kill(signal)
    return (await exited)[0]
  }
  return { stop, [Symbol.asyncDispose]: async () => void (await stop('SIGKILL')) }
}

const answers = (port: number, path: string): Promise<void> =>
  eventually(`${path} succeeds`, async () => (await get(`http://127.0.0.1:${port}${path}`)).status === 200)

t.test("the StatefulSet's pods bootstrap once, and a replaced volume rejoins", async (t) => {
  const { certificate, key, authorities } = await (await makeAuthority()).issue({ name: 'kafka' })
  const root = t.testdir({
    'tls.crt': certificate,
    'tls.key': key,
    'ca.crt': authorities,
    password: 'open-sesame',
  })
  const env = { ...install(root), QUORATE_SECRET: randomBytes(32).toString('hex') }
  const ports: Record<string, number>[] = []
  for (const id of [0, 1, 2])
    ports[id] = { 9092: await freePort(), 9093: await freePort(), 9404: await freePort() }
  const volume = (id: number): string => join(root, `volume-${id}`)
  const startPod = (id: number, bootstrapUntil: number) => {
    // Pods have their own addresses and file systems. Processes get their own ports and directories instead.
    const config = data['node.yaml']
      .replaceAll(
        /quorate-(\d)\.quorate\S+?:9093/g,
        (_, peer: string) => `127.0.0.1:${ports[+peer]!['9093']}`,
      )
      .replaceAll(/quorate-\S+\.svc/g, '127.0.0.1')
      .replaceAll('/etc/quorate-tls', root)
      .replaceAll(/\b(?:9092|9093|9404)$/gm, (port) => String(ports[id]![port]))
      .replace('/var/lib/quorate', volume(id))
    mkdirSync(join(volume(id), 'lost+found'), { recursive: true })
    writeFileSync(join(root, `${id}.yaml`), config)
    return launch(
      container.command.map((word) => word.replace('/etc/quorate/node.yaml', join(root, `${id}.yaml`))),
      { ...env, NODE_ID: String(id), CLUSTER_ID: 'shop', QUORATE_BOOTSTRAP_UNTIL: String(bootstrapUntil) },
    )
  }
  const ready = (id: number) => answers(ports[id]!['9404']!, container.readinessProbe.httpGet.path)
  const quorate = (id: number, ...args: string[]) =>
    start([...args, '--bootstrap', `127.0.0.1:${ports[id]!['9093']}`], {
      env: { QUORATE_SECRET: env.QUORATE_SECRET },
    }).outcome
  const identity = (id: number) => readIdentity(join(volume(id), 'data'))
  const now = Math.floor(Date.now() / 1_000)

  await using _first = startPod(0, now + 900)
  await using second = startPod(1, now + 900)
  await using third = startPod(2, now + 900)
  for (const id of [0, 1, 2]) await ready(id)
  t.equal((await quorate(0, 'topics', 'create', 'orders')).code, 0)

  const stranger = await run(['topics', 'list', '--bootstrap', `127.0.0.1:${ports[0]!['9093']}`])
  t.match(stranger, { code: 1, stdout: /^$/, stderr: /TRANSPORT_UNTRUSTED/ })
  t.equal((await get(`http://127.0.0.1:${ports[0]!['9404']}/api/topics`)).status, 403)
  t.equal((await quorate(0, 'users', 'set', 'app', '--password-file', join(root, 'password'))).code, 0)
  await t.test('a Kafka client logs in', { skip: skipWithout('kcat') }, async (t) => {
    const settings = [
      'security.protocol=SASL_SSL',
      'sasl.mechanism=SCRAM-SHA-512',
      'sasl.username=app',
      'sasl.password=open-sesame',
      `ssl.ca.location=${root}/ca.crt`,
      'ssl.endpoint.identification.algorithm=none',
    ]
    const list = [
      '-L',
      '-m',
      '20',
      '-b',
      `127.0.0.1:${ports[0]!['9092']}`,
      ...settings.flatMap((each) => ['-X', each]),
    ]
    t.match((await promisify(execFile)('kcat', list)).stdout, /topic "orders"/)
  })

  t.equal(await second.stop('SIGTERM'), 0, 'SIGTERM reaches the node')
  const before = await identity(1)
  await using restarted = startPod(1, now + 900)
  await ready(1)

  await third.stop('SIGKILL')
  rmSync(volume(2), { recursive: true })
  await using replaced = startPod(2, now - 1)
  await answers(ports[2]!['9404']!, container.livenessProbe.httpGet.path)
  await ready(2)
  t.match((await quorate(2, 'topics', 'list')).stdout, /orders/)
  await Promise.all([restarted.stop('SIGKILL'), replaced.stop('SIGKILL')])
  t.same(await identity(1), before, 'a repeated format changes nothing')
  t.match(await identity(2), { joins: true }, 'after the deadline, an empty volume cannot bootstrap')
})

t.test('the entry point rejects a deadline that is not in seconds', async (t) => {
  for (const deadline of ['true', '1798227730000']) {
    const env = { QUORATE_BOOTSTRAP_UNTIL: deadline }
    await t.rejects(promisify(execFile)(deployed('start-node.sh'), ['node.yaml'], { env }), { code: 2 })
  }
})

t.test('the systemd unit starts a formatted node, and formats an empty disk to join', async (t) => {
  const port = await freePort()
  const root = t.testdir({
    'node.yaml': singleNode(await freePort(), 'clusterId: shop', `http: { port: ${port} }`),
  })
  const [env, config] = [install(root), join(root, 'node.yaml')]
  const unit = readFileSync(deployed('systemd/quorate.service'), 'utf8')
  const command = (key: string): string[] =>
    new RegExp(`^${key}=(.*)$`, 'm')
      .exec(unit)![1]!
      .split(' ')
      .map((word) => word.replace('/etc/quorate/node.yaml', config))
  const [program, ...args] = command('ExecStartPre')

  await run(['format', '--config', config])
  await promisify(execFile)(program!, args, { env })
  await using node = launch(command('ExecStart'), env)
  await answers(port, '/readyz')
  t.equal(await node.stop('SIGTERM'), 0)

  rmSync(join(root, 'data'), { recursive: true })
  await promisify(execFile)(program!, args, { env })
  t.match(await readIdentity(join(root, 'data')), { joins: true })
})

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer().on('error', () => resolve(false))
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)))
  })
}

t.test('quorate dev serves the controller on --http-port, and the broker on the next port', async (t) => {
  let port = await freePort()
  while (!(await isFree(port + 1))) port = await freePort()
  const dev = start(['dev', '--port', '0', '--http-port', String(port), '--data', t.testdir()])
  await using _ = { [Symbol.asyncDispose]: async () => void (await dev.kill()) }
  await dev.printed(`http://127.0.0.1:${port}/metrics`)
  t.match((await get(`http://127.0.0.1:${port}/metrics`)).body, /activebrokercount 1$/m)
  t.match((await get(`http://127.0.0.1:${port + 1}/metrics`)).body, /^quorate_broker_serving 1$/m)
})
