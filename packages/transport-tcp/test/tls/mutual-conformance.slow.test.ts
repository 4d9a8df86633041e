import { makeAuthority } from '@quorate/testkit/authority'
import { runConformance } from '../support/run-conformance.ts'

const authority = await makeAuthority()
runConformance('mutual TLS', { tls: { credentials: await authority.issue({ name: 'node' }) } })
