import t from 'tap'
import { Forwarder } from '../../src/client/calls/forwarder.ts'
import { answerForwarded } from '../../src/node/rpc/bundle-response.ts'
import { type Reply, replyOf } from '../../src/protocol/reply.ts'

t.test('a command in flight when its leader resigned may have been executed', async (t) => {
  const answered: Reply = { kind: 'answered', answer: new Uint8Array(), offset: 1 }
  let leads = true
  const forwarder = new Forwarder(async (_, request) => {
    const reply = await answerForwarded(request, ({ sequence }, recipient) => {
      if (!leads) recipient.resolve({ kind: 'not-leader' })
      else if (sequence === 0) recipient.resolve(answered)
    })
    leads = false
    return reply
  })
  const common = { term: 1, session: { id: 1, bornAt: 0 }, acknowledged: 0, command: 'set' }
  const call = (sequence: number): Promise<Reply> =>
    replyOf((recipient) => forwarder.forward(1, { ...common, sequence, input: new Uint8Array() }, recipient))
  const replies = await Promise.all([call(0), call(1)])
  t.match(replies, [{ kind: 'answered' }, { kind: 'outcome-unknown' }])
  t.match(await call(2), { kind: 'not-leader' }, 'this one never was')
})
