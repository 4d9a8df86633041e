// The lists of Kafka's APIs that are kept by hand.
import { readFileSync } from 'node:fs'
import { decodeRequestHeader } from '@quorate/kafka-protocol/codec'
import * as api from '@quorate/kafka-protocol/messages'
import t from 'tap'
import { sampleFrames } from './fuzz/samples.ts'

const apis = Object.values(api)

t.test('every API has a sample frame', async (t) => {
  const sampled = new Set(sampleFrames('A'.repeat(22)).map((frame) => decodeRequestHeader(frame).apiKey))
  t.same(
    apis.filter(({ key }) => !sampled.has(key)).map(({ name }) => name),
    [],
    'add a request for each API to sampleFrames in fuzz/samples.ts: the tests of ACLs and of faults, and the fuzzer, send only those',
  )
})

t.test('the reference lists every API with its versions', async (t) => {
  const page = readFileSync(new URL('../../../../docs/reference/kafka-limits.md', import.meta.url), 'utf8')
  const table = page.split('## Served APIs\n\n')[1]!.split('\n\n')[0]!
  t.same(
    table.match(/\w+ \d[\d-]*/g)?.toSorted(),
    apis.map(({ name, versions: [min, max] }) => `${name} ${min === max ? min : `${min}-${max}`}`).toSorted(),
    'list each API under "Served APIs" in docs/reference/kafka-limits.md',
  )
})
