import { linkSync, mkdirSync, writeFileSync } from 'node:fs'
import t from 'tap'
import { directoryBucket } from '../../../src/index.ts'

t.test('a large directory is listed in order, one page at a time', async (t) => {
  const root = t.testdir()
  mkdirSync(`${root}/chunks/a`, { recursive: true })
  const names = Array.from({ length: 66_000 }, (_, index) => `chunks/a/${String(index).padStart(5, '0')}`)
  for (const [index, name] of names.entries())
    if (index < 2) writeFileSync(`${root}/${name}`, '')
    else linkSync(`${root}/${names[index % 2]}`, `${root}/${name}`)
  const listed: string[] = []
  // Only a listing that has not read every name into memory can see one that is added meanwhile.
  for await (const name of directoryBucket(root).list('chunks/', { after: names[9]! }))
    if (listed.push(name) === 1) writeFileSync(`${root}/chunks/a/added`, '')
  t.equal(listed.join(), [...names.slice(10), 'chunks/a/added'].join())
})
