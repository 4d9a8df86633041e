import assert from 'node:assert/strict'
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePort } from '@quorate/base/testing'
import { runProgram } from '../../../packages/server/src/cli/program.ts'
import { recordedPath } from '../data/recordings.ts'

/** Copies a fixture that release 0.1 wrote to `target`. @returns `target` */
export function copyFixture(name: string, target: string): string {
  cpSync(recordedPath('ef621f8', name), target, { recursive: true })
  return target
}

/** What release 0.1 printed for `command --json` while the fixture's cluster ran. */
export function recorded(name: string, command: string): unknown {
  return JSON.parse(readFileSync(recordedPath('ef621f8', `${name}.json`), 'utf8'))[command]
}

/** Runs `quorate` in this process. @returns what it printed */
export async function quorate(words: string[], signal = new AbortController().signal, announce = () => {}) {
  const lines: string[] = []
  const print = (line: string) => void lines.push(line)
  const terminal = { print, writeLog: print, announce, interactive: false, signal }
  assert.equal(await runProgram(words, terminal, print), 0, `${words.join(' ')}: ${lines.join('\n')}`)
  return lines.join('\n')
}

/** Runs `quorate start` on the directories `node-ID` in `path`, and waits until all nodes are ready. */
export async function startCluster(path: string, ids: readonly number[], voters = ids) {
  const ports = new Map<number, number>()
  for (const id of voters) ports.set(id, await freePort())
  const controllers = voters.map((id) => ({ id, address: `127.0.0.1:${ports.get(id)}` }))
  const stop = new AbortController()
  const nodes = ids.map((id) => {
    const [config, ready] = [join(path, `node-${id}.yaml`), Promise.withResolvers<void>()]
    const listener = { host: '127.0.0.1', port: ports.get(id) }
    const node = {
      nodeId: id,
      roles: ['controller', 'broker'],
      dataDirectory: `node-${id}`,
      rack: `rack-${id}`,
    }
    const times = { sessionTimeoutMs: 2_000, heartbeatIntervalMs: 100, controlledShutdownTimeoutMs: 200 }
    writeFileSync(config, JSON.stringify({ ...node, ...times, listener, controllers }))
    const running = quorate(['start', '--config', config], stop.signal, ready.resolve)
    return { running, ready: Promise.race([running, ready.promise]) }
  })
  const close = async (): Promise<void> => {
    stop.abort()
    await Promise.all(nodes.map(({ running }) => running))
  }
  await Promise.all(nodes.map(({ ready }) => ready)).catch(async (error: unknown) => {
    await close()
    throw error
  })
  const bootstrap = controllers.filter(({ id }) => ids.includes(id)).map(({ address }) => address)
  return {
    controllers,
    [Symbol.asyncDispose]: close,
    json: async <Output>(command: string): Promise<Output> =>
      JSON.parse(await quorate([...command.split(' '), '--json', '--bootstrap', bootstrap.join()])),
  }
}
