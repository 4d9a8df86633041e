import assert from 'node:assert/strict'
import { join } from 'node:path'
import { freeAddress } from '@quorate/base/testing'
import { eventually } from '@quorate/testkit'
import { type CallError, type Member, type Platform, startMembers } from './platform.ts'

/** Throws unless the platform passes. `cwd` is a new directory, and `project` the installed project's. */
type Check = (platform: Platform, cwd: string, project: string) => Promise<void>

/** The columns of the table. */
export const checks: Readonly<Record<string, Check>> = {
  "README's example": example,
  'Quorum with a leader change': leaderChange,
  'Second process refused': secondProcess,
}

async function example(platform: Platform, cwd: string): Promise<void> {
  assert.match(await platform.runExample(cwd), /cents: 20/)
  assert.match(await platform.runExample(cwd), /cents: 40/, "the second run finds the first run's data")
}

/** Kills the leader of three. A fourth process then takes over its directory, and catches up. */
async function leaderChange(platform: Platform, cwd: string): Promise<void> {
  await using running = await startMembers(platform, 4, cwd)
  const [spare, ...voters] = running.members as [Member, ...Member[]]
  const peers = { 1: await freeAddress(), 2: await freeAddress(), 3: await freeAddress() }
  const common = { peers, history: 'permanent', commandTimeoutMs: 30_000 }
  const open = (member: Member, id: number): Promise<unknown> =>
    member.call('open', { ...common, id, path: join(cwd, `node-${id}`) })
  await Promise.all(voters.map((voter, index) => open(voter, index + 1)))
  for (const voter of voters) await voter.call('deposit', 1)

  const { leaderId } = (await voters[0]!.call('read')) as { leaderId: number }
  process.kill(voters.splice(leaderId - 1, 1)[0]!.pid, 'SIGKILL')
  for (const voter of voters) await voter.call('deposit', 10)
  const successor = ((await voters[0]!.call('read')) as { leaderId: number }).leaderId
  assert.notEqual(successor, leaderId)

  await open(spare, leaderId)
  for (const member of [...voters, spare]) {
    const { balance, events } = (await member.call('read')) as Record<string, unknown>
    assert.deepEqual({ balance, events }, { balance: 23, events: [1, 1, 1, 10, 10] })
  }
}

/** The lock must also hold between the platform and plain Node.js, in both directions. */
async function secondProcess(platform: Platform, cwd: string, project: string): Promise<void> {
  const command = [process.execPath, join(project, 'serve.mjs')]
  await using running = await startMembers(platform, 2, cwd)
  await using plain = await startMembers({ servers: ([port]) => [{ command, port: port! }] }, 1, cwd)
  const [first, second] = running.members as [Member, Member]
  const node = plain.members[0]!
  const options = { path: join(cwd, 'store'), history: 'permanent' }
  // Only the directory's own lock names its holder. LevelDB's, which is weaker, has the same code.
  const assertRefused = (member: Member, holder: Member): Promise<void> =>
    assert.rejects(member.call('open', options), (error: Error) => {
      const { code, details } = (error.cause ?? {}) as CallError
      return code === 'LOG_LOCKED' && details?.['holder'] === holder.pid
    })

  await first.call('open', options)
  await assertRefused(second, first)
  await assertRefused(node, first)
  await first.call('deposit', 5)

  process.kill(first.pid, 'SIGKILL')
  await eventually('the lock is free', () => node.call('open', options).then(() => true), {
    timeoutMs: 30_000,
  })
  await assertRefused(second, node)
  assert.equal(((await node.call('read')) as { balance: number }).balance, 5)
}
