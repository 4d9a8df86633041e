import { sleep } from '@quorate/base'
import t from 'tap'
import { type Any, hang } from '../../../base/test/support/recorder.ts'
import { oneVoter } from './voter.ts'

for (const [role, id] of Object.entries({ leader: 1, follower: 2 }))
  t.test(`a ${role} without a logger warns once when an apply has been pending for 10 s`, async (t) => {
    const emitted = t.capture(process, 'emitWarning')
    const codes = (): string[] => emitted().map(({ args }: Any) => args[1].code)
    const { clock, open } = oneVoter(t)
    if (role === 'follower') await open()
    await open({ awaitsApply: true, apply: hang }, { id })
    await clock.advance(8_000)
    t.strictSame(codes(), [])
    await clock.advance(3_000)
    t.strictSame(codes(), ['APPLY_STALLED'])
    await clock.advance(30_000)
    t.strictSame(codes(), [])
  })

t.test('neither slow calls of apply, an idle node nor a closed one cause a warning', async (t) => {
  const emitted = t.capture(process, 'emitWarning')
  const { clock, open } = oneVoter(t)
  let apply = (): Promise<void> => sleep(clock, 6_000)
  const node = await open({ awaitsApply: true, apply: () => apply() })
  await clock.advance(6_000)
  for (const text of 'abc') t.equal(await node.write(text), 'committed')
  await clock.advance(20_000)
  apply = hang
  void node.raft.submit(Buffer.from('d'))
  await clock.advance(1_000)
  await node.close()
  await clock.advance(20_000)
  t.strictSame(emitted(), [])
})
