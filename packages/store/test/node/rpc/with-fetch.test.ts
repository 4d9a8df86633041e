// Virtual time.
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { z } from 'zod'
import { command, openStore } from '../../../src/index.ts'

t.test('a command that is too large for a fetch is still executed once', async (t) => {
  let runs = 0
  const repeat = command(
    {},
    { text: z.string(), length: z.int() },
    (_tx, { text, length }) => {
      runs += 1
      return ''.padEnd(length, text)
    },
    { withFetch: true },
  )
  const network = memoryNetwork()
  const on = (name: string) => ({ peers: { 1: 'one' }, transport: network.transport(name) })
  await using _voter = await openStore({ repeat }, { ...on('voter'), id: 1, path: t.testdir() })
  await using observer = await openStore({ repeat }, on('observer'))
  t.equal(await observer.execute.repeat({ text: 'a'.repeat(70_000), length: 2 }), 'aa')
  t.equal((await observer.execute.repeat({ text: 'a', length: 70_000 })).length, 70_000)
  t.equal(runs, 2)
})
