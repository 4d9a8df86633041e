import type { ChildProcess, Serializable } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { freeAddress } from '@quorate/base/testing'
import { ask, nextMessage, startChild } from '@quorate/testkit'

/** What a voter's program is started with, as JSON in its first argument. */
export interface VoterTask {
  readonly id: number
  readonly path: string
  readonly peers: Readonly<Record<number, string>>
  readonly version: number
}

/** Three voters in processes of their own. Each sends a message once it is open, and responds to every message. */
export class Voters implements AsyncDisposable {
  readonly ids = [1, 2, 3]
  readonly peers: VoterTask['peers']
  readonly #program: { readonly file: string; readonly path: string; readonly execArgv: readonly string[] }
  readonly #children = new Map<number, ChildProcess>()

  private constructor(peers: VoterTask['peers'], file: string, path: string, execArgv: readonly string[]) {
    this.peers = peers
    this.#program = { file, path, execArgv }
  }

  static async create(file: string, path: string, execArgv: readonly string[] = []): Promise<Voters> {
    const peers = { 1: await freeAddress(), 2: await freeAddress(), 3: await freeAddress() }
    return new Voters(peers, file, path, execArgv)
  }

  /** @throws Error if the process ends before it is open */
  async start(id: number, version = 1): Promise<void> {
    const { file, path, execArgv } = this.#program
    const task: VoterTask = { id, path: join(path, `${id}`), peers: this.peers, version }
    const child = startChild(file, [JSON.stringify(task)], execArgv)
    this.#children.set(id, child)
    await nextMessage(child)
  }

  /** @throws Error if the process has ended */
  async ask<Response>(id: number, request: Serializable): Promise<Response> {
    const child = this.#running(id)
    if (child === undefined) throw new Error(`voter ${id} has ended`)
    return (await ask(child, request)) as Response
  }

  async stop(id: number, signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    const child = this.#running(id)
    if (child === undefined) return
    const exited = once(child, 'exit')
    child.kill(signal)
    await exited
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.ids.map((id) => this.stop(id, 'SIGKILL')))
  }

  #running(id: number): ChildProcess | undefined {
    const child = this.#children.get(id)
    return child?.exitCode === null && child.signalCode === null ? child : undefined
  }
}
