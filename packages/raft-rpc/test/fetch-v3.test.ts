import type { FetchRequest } from '@quorate/raft'
import t from 'tap'
import { fetchRequestCodecV1, fetchRequestCodecV3 } from '../src/fetch-v1-codecs.ts'

const plain: FetchRequest = {
  type: 'fetch',
  clusterId: 'c',
  epoch: 3,
  replicaId: 2,
  replicaDirectoryId: 'd',
  fetchOffset: 9,
  lastFetchedEpoch: 3,
  highWatermark: 8,
  maxWaitMs: 500,
  readRound: 1,
  incarnation: 7,
}
const described: FetchRequest = { ...plain, appliedOffset: 5, isUnfit: true }

function encode(codec: typeof fetchRequestCodecV3, request: FetchRequest): Buffer {
  const bytes = Buffer.alloc(codec.byteLength(request))
  codec.write(request, bytes, 0)
  return bytes
}

t.test('version 3 keeps its bytes', async (t) => {
  const fixture =
    'a328fa93000000000000000700000000000000050300000003000000020000000000000009000000030000000000000008407f400000000000000000000000000100000000000000000001000100006364'
  t.equal(encode(fetchRequestCodecV3, described).toString('hex'), fixture)
  t.strictSame(fetchRequestCodecV3.read(Buffer.from(fixture, 'hex')), described)
})

t.test('an applied offset of 0 differs from none, and earlier versions carry neither field', async (t) => {
  for (const request of [plain, { ...plain, appliedOffset: 0 }])
    t.strictSame(fetchRequestCodecV3.read(encode(fetchRequestCodecV3, request)), request)
  t.strictSame(fetchRequestCodecV1.read(encode(fetchRequestCodecV1, described)), plain)
})
