import { sleep } from '@quorate/base'
import t, { type Test } from 'tap'
import { type Any, hang } from '../../../base/test/support/recorder.ts'
import { oneVoter } from './voter.ts'

const boundaries = { isBoundary: () => true, pending: () => undefined }

/** A node without a logger that has begun a snapshot. `warnings` returns those since its last call. */
async function taking(t: Test, snapshot: () => unknown, { clock, open } = oneVoter(t)) {
  const emitted = t.capture(process, 'emitWarning')
  const node = await open({ snapshot }, { boundaries })
  await node.write('a')
  return { ...node, clock, warnings: () => emitted().map(({ args }: Any) => `${args[1].code}: ${args[0]}`) }
}

const forms = {
  'the first piece': async function* (piece: Promise<Uint8Array>) {
    yield await piece
  },
  'a later piece': async function* (piece: Promise<Uint8Array>) {
    yield new Uint8Array(100_000)
    yield await piece
  },
  'a promise of a piece': (piece: Promise<Uint8Array>) => [piece],
}

for (const [form, piecesOf] of Object.entries(forms))
  t.test(`a node warns once when ${form} has taken a minute, and keeps waiting`, async (t) => {
    const piece = Promise.withResolvers<Uint8Array>()
    const { raft, clock, warnings } = await taking(t, () => piecesOf(piece.promise))
    await clock.advance(59_000)
    t.strictSame(warnings(), [])
    await clock.advance(2_000)
    t.match(warnings(), [/^SNAPSHOT_FAILED: .*60 s.*the log grows$/])
    await clock.advance(70_000)
    t.strictSame(warnings(), [])
    t.match(raft.status().snapshotFailure, /60 s/)

    piece.resolve(Buffer.from('state'))
    await clock.advance(100)

    t.equal(raft.status().snapshotFailure, undefined)
    t.equal(await clock.settle(raft.compactThrough(0)), raft.status().appliedOffset)
  })

for (const boundaryMs of [1_000, 61_000])
  t.test(`the warning says that apply is blocked by a boundary after ${boundaryMs} ms`, async (t) => {
    const { raft, clock, write, warnings } = await taking(t, () => forms['the first piece'](hang()))
    await clock.advance(boundaryMs)
    await write('b')
    await clock.advance(62_000 - boundaryMs)
    t.match(warnings().at(-1), /`apply` is blocked/)
    t.match(raft.status().snapshotFailure, /`apply` is blocked/)
  })

t.test('a node warns when the return of an abandoned iterator hangs', async (t) => {
  const iterator = { next: async () => ({ value: 'text' }), return: hang }
  const { clock, warnings } = await taking(t, () => ({ [Symbol.asyncIterator]: () => iterator }))
  await clock.advance(61_000)
  t.match(warnings(), [/^SNAPSHOT_FAILED: .*60 s/])
})

t.test('neither a slow iterator that advances nor a closed node warns', async (t) => {
  const voter = oneVoter(t)
  async function* snapshot() {
    for (let count = 0; count < 3; count++) yield await sleep(voter.clock, 40_000).then(() => Buffer.of(1))
    await hang()
  }
  const { clock, close, warnings } = await taking(t, snapshot, voter)
  await clock.advance(130_000)
  await close()
  await clock.advance(130_000)
  t.strictSame(warnings(), [])
})
