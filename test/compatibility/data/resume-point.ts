import assert from 'node:assert/strict'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createLog, openLog } from '@quorate/log'
import { isControlBatch, openRaft, type RaftNode, type StateMachine } from '@quorate/raft'
import { memoryQuorum } from '@quorate/raft/testing'
import type { Fixture } from './fixture.ts'

interface Saved {
  readonly words: string[]
  readonly point?: string | undefined
}

/** Submits `words` to a single voter, whose `apply` saves its state until it meets the word `unsaved`. */
async function runVoter(path: string, words: string[]): Promise<{ resumed: string[]; applied: string[] }> {
  const file = join(path, 'state.json')
  const saved = JSON.parse(await readFile(file, 'utf8')) as Saved
  const applied: string[] = []
  const stateMachine: StateMachine = {
    awaitsApply: true,
    resume: async (isUsable) =>
      saved.point !== undefined && (await isUsable(saved.point)) ? saved.point : undefined,
    // oxlint-disable-next-line typescript/no-misused-promises -- `awaitsApply` allows it.
    async apply(batches) {
      for (const batch of batches)
        if (!isControlBatch(batch)) applied.push(Buffer.from(batch.payload).toString())
      // The point is taken after an `await`, which only `awaitsApply` allows.
      await new Promise(setImmediate)
      const next: Saved = { words: [...saved.words, ...applied], point: node.resumePoint() }
      if (!applied.includes('unsaved')) await writeFile(file, JSON.stringify(next))
    },
    leadership() {},
  }
  await using log = await openLog({ path: join(path, 'log') })
  const { transport } = memoryQuorum().node(1)
  const identity = { id: 1, directoryId: 'disk-1', clusterId: 'fixture', voters: [1] }
  await using node: RaftNode = openRaft({ ...identity, log, transport, stateMachine })
  for await (const { role } of node.roles()) if (role === 'leader') break
  for (const word of words) await node.submit(Buffer.from(word))
  return { resumed: saved.words, applied }
}

/** A Raft log, and a state with the resume point that an awaited `apply` has saved. The log continues after that point. */
export const awaitedResumePoint: Fixture = {
  async write(path) {
    await createLog({ path: join(path, 'log') })
    await writeFile(join(path, 'state.json'), JSON.stringify({ words: [] }))
    await runVoter(path, ['a', 'b', 'unsaved'])
  },
  async read(path) {
    const contents = await runVoter(path, ['new'])
    // A node ignores a point that it cannot read, and then applies its whole log.
    assert.deepEqual(contents, { resumed: ['a', 'b'], applied: ['unsaved', 'new'] })
    return contents
  },
}
