import { freeAddress } from '@quorate/base/testing'
import { rpcConformance, transportConformance } from '@quorate/transport/conformance'
import type { TransportUnderTest } from '@quorate/transport/conformance'
import t from 'tap'
import { tcp, type TcpOptions } from '../../src/index.ts'
import { cabled } from './cable.ts'

const maxFrameBytes = 1024 * 1024

function create(security: TcpOptions): TransportUnderTest {
  const options = { maxFrameBytes, ...security }
  const { transport, faults, unplug } = cabled(tcp(options))
  return {
    transport,
    generous: tcp({ ...options, maxFrameBytes: maxFrameBytes * 2 }),
    faults,
    maxFrameBytes,
    address: freeAddress,
    teardown: unplug,
  }
}

/** Runs both suites over TCP, or over TLS with `tls` or `secret`. */
export function runConformance(name: string, security: TcpOptions = {}): void {
  const { tls } = security
  t.test(`${name} is a transport`, async (t) => {
    const isMutual = tls !== undefined && tls.requireClientCertificate !== false
    const leftOut = transportConformance({
      test: (scenario, run) => t.test(scenario, run),
      create: () => create(security),
      supports: { ephemeralAddress: true, generous: true, faults: true, identity: isMutual },
    })
    t.equal(
      leftOut.length,
      isMutual ? 0 : 1,
      'every scenario runs, but the one where both prove who they are',
    )
  })

  t.test(`the RPC layer works over ${name}`, async (t) => {
    rpcConformance({ test: (scenario, run) => t.test(scenario, run), create: () => create(security) })
  })
}
