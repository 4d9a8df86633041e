// Own process: it changes the working directory.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { systemClock } from '@quorate/base'
import { makeAuthority } from '@quorate/testkit/authority'
import t from 'tap'
import { tlsFiles } from '../../src/index.ts'

t.test('tlsFiles reloads the files that its paths named at the call', async (t) => {
  const [own, other] = [await makeAuthority('Own'), await makeAuthority('Other')]
  const root = t.testdir({ first: { 'ca.pem': own.certificate }, second: { 'ca.pem': other.certificate } })
  const before = process.cwd()
  let nowMs = 0
  try {
    process.chdir(join(root, 'first'))
    const credentials = tlsFiles({ authorities: 'ca.pem' }, { ...systemClock, now: () => (nowMs += 2_000) })
    process.chdir(join(root, 'second'))
    t.equal(credentials().authorities, own.certificate)
    writeFileSync(join(root, 'first', 'ca.pem'), `${own.certificate}\n`)
    t.equal(credentials().authorities, `${own.certificate}\n`)
  } finally {
    process.chdir(before)
  }
})
