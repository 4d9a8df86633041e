/**
 * OpenSSL ends a path only at a root, so a bundle without one would verify nothing. Its intermediates therefore become trust anchors.
 * A bundle with a root or with trust settings stays as it is, because an intermediate whose root was removed must not regain trust.
 */
import type { X509Certificate } from 'node:crypto'
import { systemClock } from '@quorate/base'
import { certificatesFault, certificatesIn, hasRoot, validityOf } from './pem.ts'

/** The object identifiers of `serverAuth` and `clientAuth`, as text and in DER. */
const purposes = [
  ['1.3.6.1.5.5.7.3.1', Buffer.from('06082b06010505070301', 'hex')],
  ['1.3.6.1.5.5.7.3.2', Buffer.from('06082b06010505070302', 'hex')],
] as const
const anyPurpose = '2.5.29.37.0'
const derSequence = 0x30

/**
 * OpenSSL's trust settings, which follow a certificate. A TLS server ignores `allowPartialTrustChain`. The settings override the
 * certificate's extended key usage, so they name only what that allows.
 */
function trustSettings(usages: readonly string[] = [anyPurpose]): Buffer {
  const allowed = purposes.filter(([id]) => usages.includes(id) || usages.includes(anyPurpose))
  const ids = Buffer.concat(allowed.map(([, der]) => der))
  return Buffer.concat([Buffer.of(derSequence, ids.length + 2, derSequence, ids.length), ids])
}

/** `bundle` as the option `ca`. OpenSSL does not check the validity of such an anchor, so the result holds until {@link anchorsChangeAtMs}. */
export function withAnchors(bundle: string): string {
  const nowMs = systemClock.wallTime()
  const anchors = intermediatesOf(bundle)
    .filter((each) => validityOf(each).fromMs <= nowMs && nowMs < validityOf(each).untilMs)
    .map(({ raw, keyUsage }) =>
      Buffer.concat([raw, trustSettings(keyUsage)])
        .toString('base64')
        .replaceAll(/.{1,64}/g, '$&\n'),
    )
    .map((lines) => `-----BEGIN TRUSTED CERTIFICATE-----\n${lines}-----END TRUSTED CERTIFICATE-----\n`)
  // OpenSSL keeps the first copy of a certificate. Other runtimes may skip trust settings.
  return anchors.length === 0 ? bundle : anchors.join('') + bundle
}

/** The wall time at which the next anchor of `bundle` expires or becomes valid, or Infinity. */
export function anchorsChangeAtMs(bundle: string | undefined): number {
  const nowMs = systemClock.wallTime()
  const times = intermediatesOf(bundle).flatMap((each) => Object.values(validityOf(each)) as number[])
  return Math.min(...times.filter((timeMs) => timeMs > nowMs))
}

function intermediatesOf(bundle: string | undefined): X509Certificate[] {
  // The monitor passes on whatever Node.js accepts, such as a Buffer or a list.
  const text = [bundle ?? []].flat().join('\n')
  if (text.includes('BEGIN TRUSTED') || hasRoot(text) || certificatesFault(text) !== undefined) return []
  return certificatesIn(text).filter(({ ca }) => ca)
}
