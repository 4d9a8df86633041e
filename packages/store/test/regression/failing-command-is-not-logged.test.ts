// Virtual time.
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { command, connectStore, openStore } from '../../src/index.ts'

function lookUpAccount(): never {
  throw new TypeError('a bug')
}

const code = 'STORE_COMMAND_FAILED'
const definition = { pay: command({}, {}, lookUpAccount), refund: command({}, {}, lookUpAccount) }

for (const call of ['execute', 'read'] as const)
  t.test(
    `without a logger, a node prints the stack of each command that fails in ${call}, once`,
    async (t) => {
      const emitted = t.capture(process, 'emitWarning')
      const network = memoryNetwork()
      const peers = { 1: 'one' }
      const place = { id: 1, peers, path: t.testdir(), transport: network.transport('node') }
      await using _node = await openStore(definition, place)
      await using client = connectStore(definition, { peers, transport: network.transport('client') })

      for (const name of ['pay', 'pay', 'refund'] as const) {
        const error = await client[call][name]({}).catch((failure) => failure)
        t.match(error, { code, message: `command ${name} threw TypeError: a bug`, cause: undefined })
        t.notMatch(error.stack, /lookUpAccount/, 'a remote caller gets no stack')
      }
      const options = { code, detail: /^TypeError: a bug\n +at .*lookUpAccount/ }
      t.match(emitted.args(), [
        ['command pay threw an error', options],
        ['command refund threw an error', options],
      ])
    },
  )
