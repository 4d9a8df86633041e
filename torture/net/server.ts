/**
 * Serves one API over TCP and TLS, with timeouts of a few seconds. `campaign.ts` starts it; it responds to each message with
 * its resource use. The message `hold` stops its clock, except for TLS handshakes, which use Node.js's timers. It responds to
 * `release` when all timeouts have expired.
 */
import { readdirSync } from 'node:fs'
import { sleep } from '@quorate/base'
import { manualClock } from '@quorate/base/testing'
import { serveRpc } from '@quorate/transport'
import { tcp } from '@quorate/transport-tcp'
import { generate } from 'selfsigned'
import { echo } from '../frames/protocol.ts'
import type { Holdings } from './campaign.ts'

const { cert: certificate, private: key } = await generate([{ name: 'commonName', value: 'server' }], {
  keyType: 'ec',
  algorithm: 'sha256',
})
const clock = manualClock()
const patience = {
  clock,
  handshakeTimeoutMs: 5_000,
  frameTimeoutMs: 3_000,
  writeTimeoutMs: 3_000,
  idleTimeoutMs: 3_000,
}
const serve = (transport: ReturnType<typeof tcp>) =>
  serveRpc({ transport, address: '127.0.0.1:0', handlers: [echo] })
const plain = await serve(tcp(patience))
const secure = await serve(
  tcp({ ...patience, tls: { credentials: { certificate, key }, requireClientCertificate: false } }),
)

const stepMs = 200

function report(): void {
  for (let round = 0; round < 3; round += 1) globalThis.gc?.()
  const { heapUsed, external } = process.memoryUsage()
  const holdings: Holdings = {
    plain: plain.address,
    secure: secure.address,
    usedBytes: heapUsed + external,
    descriptors: process.platform === 'linux' ? readdirSync('/proc/self/fd').length : 0,
  }
  process.send?.(holdings)
}
let isHeld = false
process.on('message', (message) => {
  if (message === 'hold') isHeld = true
  if (message !== 'release') return report()
  isHeld = false
  // A stalled peer is closed within two timeouts.
  void sleep(clock, 2 * patience.handshakeTimeoutMs).then(report)
})
process.once('disconnect', () => process.exit())
report()
for (;;) {
  await new Promise((resolve) => setTimeout(resolve, stepMs))
  // Time advances by at most one step at once, so a server that got no CPU does not time out its peers.
  if (!isHeld) await clock.advance(stepMs)
}
