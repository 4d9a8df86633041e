import { X509Certificate } from 'node:crypto'
import { rootCertificates } from 'node:tls'
import t from 'tap'
import type { withAnchors } from '../../src/tls/anchors.ts'

t.test('a bundle is parsed only up to its first root', async (t) => {
  let parsed = 0
  class Counted extends X509Certificate {
    constructor(text: string) {
      super(text)
      parsed += 1
    }
  }
  const mocked = await t.mockImport<{ withAnchors: typeof withAnchors }>('../../src/tls/anchors.ts', {
    'node:crypto': { ...(await import('node:crypto')), X509Certificate: Counted },
  })
  const bundle = rootCertificates.join('\n')
  t.equal(mocked.withAnchors(bundle), bundle)
  t.equal(parsed, 2)
})
