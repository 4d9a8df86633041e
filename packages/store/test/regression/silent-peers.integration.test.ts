// Virtual time.
import { freePort } from '@quorate/base/testing'
import { startProxy, until } from '@quorate/testkit'
import t from 'tap'
import { z } from 'zod'
import { command, openStore, table } from '../../src/index.ts'

const flags = table(1, { name: z.string() }, { key: 'name' })
const definition = { flags, raise: command({ flags }, flags.fields, (tx, flag) => tx.flags.set(flag)) }

t.test('two voters commit again after their open connections have fallen silent', async (t) => {
  const [path, ports] = [t.testdir(), [await freePort(), await freePort()]]
  await using first = await startProxy({ host: '127.0.0.1', port: ports[0]! })
  await using second = await startProxy({ host: '127.0.0.1', port: ports[1]! })
  const peers = { 1: `127.0.0.1:${first.port}`, 2: `127.0.0.1:${second.port}` }
  const nodes = await Promise.all(
    ports.map((port, index) =>
      openStore(definition, { path: `${path}/${index}`, id: index + 1, peers, listen: `127.0.0.1:${port}` }),
    ),
  )
  try {
    for (const node of nodes) await node.execute.raise({ name: 'before' })
    for (const proxy of [first, second]) proxy.silence()
    const raise = (node: (typeof nodes)[0]) =>
      node.execute.raise({ name: 'after' }).then(
        () => true,
        () => false,
      )
    await Promise.all(nodes.map((node) => until(() => raise(node), { timeoutMs: 60_000 })))
    t.ok(nodes.every(({ image }) => image.flags.get('after') !== undefined))
  } finally {
    await Promise.all(nodes.map((node) => node.close()))
  }
})
