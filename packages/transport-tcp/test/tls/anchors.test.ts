import { rootCertificates } from 'node:tls'
import t from 'tap'
import { withAnchors } from '../../src/tls/anchors.ts'
import { certificatesIn } from '../../src/tls/pem.ts'

function cpuMicrosOf(action: () => unknown): number {
  const before = process.cpuUsage()
  for (let round = 0; round < 5; round++) action()
  const { user, system } = process.cpuUsage(before)
  return user + system
}

t.test('a bundle is parsed only up to its first root', async (t) => {
  const bundle = rootCertificates.join('\n')
  t.equal(withAnchors(bundle), bundle)
  t.ok(cpuMicrosOf(() => withAnchors(bundle)) < cpuMicrosOf(() => certificatesIn(bundle)) / 2)
})
