import t from 'tap'
import { readIndexRequestCodec as codec } from '../src/read-index-codec.ts'

const plain = { type: 'read-index', clusterId: 'c', epoch: 3 } as const
const named = { ...plain, quorumId: 'qq', voter: { id: 2, incarnation: 7 } }

t.test('version 1 keeps its bytes, and refuses any other length', async (t) => {
  for (const [request, hex] of [
    [plain, '000000030000000000000000000000000001000063'],
    [named, '0000000300000002000000000000000700010002637171'],
  ] as const) {
    const bytes = Buffer.alloc(codec.byteLength(request))
    codec.write(request, bytes, 0)
    t.equal(bytes.toString('hex'), hex)
    t.strictSame(codec.read(bytes), request)
    for (const length of [0, 19, bytes.length - 1, bytes.length + 1])
      t.throws(() => codec.read(Buffer.concat([bytes], length)), /too few|names end/)
  }
})
