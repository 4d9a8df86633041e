import t from 'tap'
import { answerForwarded, Forwarder } from '../../src/client/calls/forwarder.ts'
import type { CommandRequest, Reply } from '../../src/protocol/reply.ts'

t.test('a command in flight when its leader resigned may have been executed', async (t) => {
  const answered: Reply = { kind: 'answered', answer: new Uint8Array(), offset: 1 }
  let leads = true
  const forwarder = new Forwarder(async (_, request) => {
    const reply = await answerForwarded(request, ({ sequence }) => {
      if (!leads) return Promise.resolve({ kind: 'not-leader' })
      return sequence === 0 ? Promise.resolve(answered) : new Promise(() => {})
    })
    leads = false
    return reply
  })
  const common = { term: 1, session: { id: 1, bornAt: 0 }, acknowledged: 0, command: 'set' }
  const call = (sequence: number): CommandRequest => ({ ...common, sequence, input: new Uint8Array() })
  const replies = await Promise.all([forwarder.forward(1, call(0)), forwarder.forward(1, call(1))])
  t.match(replies, [{ kind: 'answered' }, { kind: 'outcome-unknown' }])
  t.match(await forwarder.forward(1, call(2)), { kind: 'not-leader' }, 'this one never was')
})
