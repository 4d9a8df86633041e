import { makeAuthority } from '@quorate/testkit/authority'
import { runConformance } from '../support/run-conformance.ts'

const authority = await makeAuthority()
runConformance('TLS', {
  tls: {
    credentials: await authority.issue({ name: 'node' }),
    requireClientCertificate: false,
  },
})
