// Virtual time.
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { z } from 'zod'
import { command, connectStore, openStore } from '../../src/index.ts'

const list = z.array(z.boolean())
const definition = {
  plain: command({}, { list }, (_, input) => input.list.length),
  packed: command({}, { all: z.looseObject({}) }, () => 0),
  converted: command({}, { list: list.transform(({ length }) => length) }, () => 0),
  refined: command({}, { all: z.object({ list }).refine(() => true) }, () => 0),
}

t.test('an input with too many elements is too large, and waits for no upgrade', async (t) => {
  const transport = memoryNetwork().transport()
  await using store = await openStore(definition, {
    path: t.testdir(),
    clientListeners: [{ listen: 'node', transport }],
    authorization: { isAllowed: () => true, commandNeeds: () => [] },
  })
  await using client = connectStore(definition, { peers: ['node'], transport })
  const all = { list: Array.from({ length: 1_000_001 }, () => true) }
  const tooLarge = { code: 'STORE_INPUT_TOO_LARGE', message: /more than 1000000 elements/ }
  await t.rejects(store.execute.plain(all), tooLarge)
  await t.rejects(store.execute.packed({ all }), tooLarge)
  await t.rejects(store.execute.converted(all), tooLarge)
  await t.rejects(store.execute.refined({ all }), tooLarge)
  await t.rejects(client.execute.plain(all), tooLarge)
  t.equal(await store.execute.plain({ list: all.list.slice(2) }), 999_999)
})
