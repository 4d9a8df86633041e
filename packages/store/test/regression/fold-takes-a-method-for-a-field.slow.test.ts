import t from 'tap'
import { z } from 'zod'
import { stateMachineOf, table } from '../../src/index.ts'

t.test("a fold does not take the methods of a record's class for its fields", async (t) => {
  class Change {
    readonly type = 'rows'
    readonly set = { id: 1 }
    delete(): void {}
  }
  const machine = stateMachineOf({ rows: table(1, { id: z.int() }, { key: 'id' }) })

  const image = machine.fold(machine.empty, [new Change()])

  t.same([...image.rows], [{ id: 1 }])
})
