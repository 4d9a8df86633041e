import { join } from 'node:path'
import { freeAddress } from '@quorate/base/testing'
import { type AnyOperations, Process } from '@quorate/testkit'

/** What a voter's process is started with. */
export interface VoterTask {
  readonly id: number
  readonly path: string
  readonly peers: Readonly<Record<number, string>>
  readonly version: number
}

/** Three voters in processes of their own. Disposing of it kills them. */
export interface Quorum<Operations extends AnyOperations> extends AsyncDisposable {
  readonly peers: VoterTask['peers']
  readonly voters: readonly Process<Operations, VoterTask>[]
}

/** Prepares three voters that run `file` in version 1. It does not start them. */
export async function makeQuorum<Operations extends AnyOperations>(
  file: string,
  directory: string,
  execArgv: readonly string[] = [],
): Promise<Quorum<Operations>> {
  const peers = { 1: await freeAddress(), 2: await freeAddress(), 3: await freeAddress() }
  const voters = [1, 2, 3].map((id) => {
    const home = join(directory, `node-${id}`)
    const task = { id, path: join(home, 'store'), peers, version: 1 }
    return new Process<Operations, VoterTask>(file, home, { task, execArgv })
  })
  return {
    peers,
    voters,
    async [Symbol.asyncDispose]() {
      await Promise.all(voters.map((voter) => voter.kill()))
    },
  }
}
