import t from 'tap'
import { z } from 'zod'
import { command, given, table } from '../../src/index.ts'

t.test("an array or an object is stored if it is the default of a union's option", async (t) => {
  for (const [option, stored] of [
    [z.array(z.int()).default([]), []],
    // These were read as the index of an option and its value.
    [z.array(z.any()).default([1, [2]]), [1, [2]]],
    [z.record(z.string(), z.int()).default({ a: 1 }).optional(), { a: 1 }],
    [z.array(z.int()).optional(), undefined],
  ] as const) {
    const r = table(1, { id: z.int(), v: z.union([z.string(), option]) }, { key: 'id' })
    const put = command({ r }, {}, (tx) => tx.r.set({ id: 1, v: undefined as never }))
    t.same(given({ r, put }, []).when.put().image.r.get(1)?.v, stored)
  }
})
