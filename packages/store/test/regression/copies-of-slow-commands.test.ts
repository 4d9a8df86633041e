import t from 'tap'
import { answerForwarded } from '../../src/node/rpc/bundle-response.ts'
import { SharedReply } from '../../src/node/leader/pending-command.ts'
import { encodeRequests } from '../../src/protocol/messages/command-messages.ts'
import { Answer } from '../../src/protocol/reply.ts'

const request = {
  term: 1,
  session: { id: 1, bornAt: 0 },
  acknowledged: 0,
  command: 'c',
  input: new Uint8Array(),
}

t.test('the leader responds to a bundle of copies after the originals that commit together', async (t) => {
  const replies: SharedReply[] = []
  const order: string[] = []
  const send = async (name: string, sequences: number[]): Promise<void> => {
    const message = encodeRequests(sequences.map((sequence) => ({ ...request, sequence })))
    await answerForwarded(message, ({ sequence }, recipient, bundle) => {
      if (sequence in replies) replies[sequence]!.join(recipient, bundle)
      else replies[sequence] = new SharedReply(recipient)
    })
    order.push(name)
  }
  const responses = [send('first', [0]), send('second', [1]), send('copies', [0, 1])]
  for (const reply of replies) reply.resolve(new Answer(new Uint8Array(), 0))
  await Promise.all(responses)
  t.same(order, ['first', 'second', 'copies'])
})
