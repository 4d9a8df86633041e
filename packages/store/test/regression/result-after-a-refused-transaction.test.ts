import { setImmediate as nextTick } from 'node:timers/promises'
import { systemClock } from '@quorate/base'
import t from 'tap'
import { z } from 'zod'
import { command, table } from '../../src/index.ts'
import { CommandExecutor } from '../../src/node/leader/command-executor.ts'
import { engineOf } from '../../src/state-machine/engine.ts'

const flags = table(1, { name: z.string() }, { key: 'name' })
const set = command({ flags }, flags.fields, (tx, row) => tx.flags.set(row))
const count = command({ flags }, {}, (tx) => tx.flags.size)
const engine = engineOf({ flags, set, count })

t.test(
  'a result waits for the state that it read, also after a transaction was refused halfway',
  async (t) => {
    let room = 2
    const executor = new CommandExecutor(
      {
        engine,
        ordering: { append: () => room-- > 0, confirm: () => Promise.resolve() },
        clock: systemClock,
        random: () => 0.5,
        up: () => 0,
        limits: { maxPendingCommands: 10, maxBatchBytes: 1_000 },
      },
      { state: engine.empty, last: { id: 0, now: 0 }, memberSchemas: new Map() },
    )
    const run = (name: string, input: object) =>
      executor.run({ command: name, input: engine.encodeInput(name, input) })
    void run('set', { name: 'never committed' })
    const isAppended = () => room < 2
    while (!isAppended()) await nextTick()
    t.match(await run('set', { name: 'x'.repeat(1_500) }), { kind: 'not-leader' })
    const counted = run('count', {})
    for (let tick = 0; tick < 10; tick++) await nextTick()
    executor.end()
    t.not((await counted).kind, 'answered')
  },
)
