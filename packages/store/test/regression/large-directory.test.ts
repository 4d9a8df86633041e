import { linkSync } from 'node:fs'
import t from 'tap'
import { scannedNames } from '../../src/features/archive/bucket.ts'
import { directoryBucket } from '../../src/index.ts'

t.test('a pass over a large directory that yields nothing is counted, and can be cancelled', async (t) => {
  const root = t.testdir({ chunks: { 0: '' } })
  for (let name = 1; name < 4_100; name++) linkSync(`${root}/chunks/0`, `${root}/chunks/${name}`)
  const bucket = { ...directoryBucket(root) }
  const after = 'chunks/a'
  t.strictSame(await Array.fromAsync(bucket.list('chunks/', { after })), [])
  t.equal(scannedNames.get(Reflect.get(bucket, 'list'))?.get('chunks/'), 4_100)
  t.same(Reflect.ownKeys(bucket), ['put', 'get', 'list', 'delete'], 'a wrapper meets no other member')
  await t.rejects(Array.fromAsync(bucket.list('chunks/', { after, signal: AbortSignal.abort() })), {
    name: 'AbortError',
  })
})
