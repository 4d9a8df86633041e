// Virtual time.
import { memoryNetwork } from '@quorate/transport-memory'
import { scramCredential, scramLogin, scramMechanism } from '@quorate/transport'
import t from 'tap'
import { z } from 'zod'
import { command, connectStore, openStore, table } from '../../../src/index.ts'

const notes = table(1, { name: z.string() }, { key: 'name' })
const write = command({ notes }, notes.fields, (tx, note) => tx.notes.set(note))
const definition = { notes, write }
const mechanism = 'SCRAM-SHA-256'

t.test(
  'a client that reaches only one node has its commands forwarded under its own principal',
  async (t) => {
    const credential = await scramCredential(mechanism, 'secret', { iterations: 4_096 })
    const [inside, outside] = [memoryNetwork(), memoryNetwork()]
    const peers = { 1: 'one', 2: 'two', 3: 'three' }
    const decided: string[] = []
    const directory = t.testdir()
    const nodes = await Promise.all(
      [1, 2, 3].map((id) =>
        openStore(definition, {
          id,
          peers,
          path: `${directory}/${id}`,
          transport: inside.transport(`node ${id}`),
          clientListeners: [
            {
              listen: `public ${id}`,
              transport: outside.transport(`node ${id}`),
              authentication: { mechanisms: [scramMechanism({ mechanism, credentialOf: () => credential })] },
            },
          ],
          authorization: {
            commandNeeds: () => [{ operation: 'write', resourceType: 'note', resourceName: 'any' }],
            isAllowed: ({ principal, operation }) => {
              if (operation === 'write') decided.push(`${id} ${principal}`)
              return principal === 'User:ANONYMOUS' || principal === 'User:alice'
            },
          },
        }),
      ),
    )
    t.teardown(() => Promise.all(nodes.map((node) => node.close())))
    await nodes[0]?.barrier()
    const { leaderId } = nodes[0]!.members.view()
    const login = (user: string) => scramLogin({ user, password: 'secret', mechanism })
    for (const id of [1, 2, 3]) {
      const reached = { peers: [`public ${id}`], transport: outside.transport('client') }
      await using alice = connectStore(definition, { ...reached, credentials: login('alice') })
      await alice.execute.write({ name: `by ${id}` })
      t.equal(decided.at(-1), `${leaderId} User:alice`)
      await using bob = connectStore(definition, { ...reached, credentials: login('bob') })
      await t.rejects(bob.execute.write({ name: 'his' }), { code: 'STORE_NOT_AUTHORIZED' })
    }
    await nodes[0]?.barrier()
    t.same(
      Array.from(nodes[0]!.image.notes, ({ name }) => name),
      ['by 1', 'by 2', 'by 3'],
    )
  },
)
