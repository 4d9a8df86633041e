import { s3Bucket } from '@quorate/archive-s3'
import { findSeaweedFs, notInstalled, startSeaweedFs } from '@quorate/testkit/seaweedfs'
import t from 'tap'
import { compareBucket } from './bucket.ts'

const skip = findSeaweedFs() === undefined && notInstalled

t.test('the simulated bucket responds as an S3 server does', { skip }, async (t) => {
  await using server = await startSeaweedFs()
  // Unlike S3, SeaweedFS lists `a/b/` before `a/b-/`. No folder of an archive has a hyphen.
  await compareBucket(t, ['a/', 'a/b/', 'a/b0/', 'a/c/', 'a0/'], () =>
    s3Bucket({ url: server.url, credentials: server.credentials }),
  )
})
