import { directoryBucket } from '@quorate/store'
import t from 'tap'
import { compareBucket } from './bucket.ts'

t.test('the simulated bucket responds as a directory does', async (t) => {
  const path = t.testdir()
  // A hyphen sorts before a slash, and a digit after it.
  await compareBucket(t, ['a/', 'a/b/', 'a/b-/', 'a/b0/', 'a-/'], () => directoryBucket(path))
})
