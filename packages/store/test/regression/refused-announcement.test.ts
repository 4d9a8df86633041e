import { systemClock } from '@quorate/base'
import t from 'tap'
import { z } from 'zod'
import { CommandExecutor } from '../../src/node/leader/command-executor.ts'
import { announceCommand, encodeAnnouncement } from '../../src/protocol/announcements.ts'
import { engineOf } from '../../src/state-machine/engine.ts'
import { command, event, table } from '../../src/index.ts'

const flags = table(1, { name: z.string() }, { key: 'name' })
const Cleared = event(2, {}).changes({ flags }, (tx) => {
  for (const { name } of tx.flags) tx.flags.delete(name)
})
const clear = command({ Cleared }, {}, (tx) => tx.Cleared({}))
const engine = engineOf({ flags, Cleared, clear })
const outlineOf = (outline: object): string => JSON.stringify(outline)

t.test('a member counts as upgraded when its announcement is committed, not when it is sent', async (t) => {
  let isTaking = false
  const executor = new CommandExecutor(
    {
      engine,
      ordering: { append: () => isTaking, confirm: () => Promise.resolve() },
      clock: systemClock,
      random: () => 0.5,
      up: () => 0,
      limits: { maxPendingCommands: 10, maxBatchBytes: 1_000 },
    },
    {
      state: engine.empty,
      last: { id: 0, now: 0 },
      memberSchemas: new Map([[2, outlineOf(engineOf({ flags }).outline)]]),
    },
  )
  const upgraded = encodeAnnouncement({ nodeId: 2, outline: outlineOf(engine.outline) })
  // As while leadership is handed over to another node, which then does not take it.
  t.match(await executor.run({ command: announceCommand, input: upgraded }), { kind: 'not-leader' })
  isTaking = true
  const clearing = { command: 'clear', input: engine.encodeInput('clear', {}) }
  t.match(await executor.run(clearing), { kind: 'failed', code: 'STORE_UPGRADE_PENDING' })
  executor.end()
})
