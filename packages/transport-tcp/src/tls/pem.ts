import { createPrivateKey, X509Certificate } from 'node:crypto'
import { rootCertificates } from 'node:tls'

/** From the header of a certificate to its footer, or to the end of a truncated text. */
const certificateBlock = /-----BEGIN [A-Z0-9 ]*CERTIFICATE-----.*?(?:-----END [A-Z0-9 ]+-----|$)/gs
let publicAuthorities: readonly X509Certificate[] | undefined

/**
 * Why `text` is unusable as the credentials field `field`, as a predicate such as "is encrypted". Never quotes the text.
 *
 * Node.js does not check this: it treats an empty `ca` as "trust the public authorities", and silently stops reading a bundle
 * at the first damaged certificate.
 */
export function pemFault(field: string, text: string, passphrase?: string): string | undefined {
  if (text.includes('-\0-\0-')) return 'is encoded as UTF-16; save it as UTF-8'
  return field === 'key' ? keyFault(text, passphrase) : certificatesFault(text)
}

/** When a certificate is valid, in milliseconds since 1970. */
export interface Validity {
  readonly fromMs: number
  readonly untilMs: number
}

/**
 * Of the certificate that expires first, in a usable chain and its authority. A bundle may keep old authorities and have future
 * ones, so only one path counts: that which lasts longest from an issuer of the chain, or else from any. The chain ends at the first
 * certificate that a trusted root has issued, because peers ignore the cross-certificates after it. Only those from an unexpired root of
 * the bundle count, because a peer may trust that root alone.
 */
export function firstToExpire(
  chain: string | undefined,
  bundle: string | undefined,
  nowMs: number,
): Validity | undefined {
  const all = certificatesIn(chain)
  const authorities = certificatesIn(bundle)
  // Parsing the public authorities is slow, and their chains have an intermediate before any cross-certificate.
  const trusted =
    bundle === undefined && all.length > 2
      ? (publicAuthorities ??= rootCertificates.flatMap(certificatesIn))
      : authorities
  const unexpired = authorities.filter((each) => validityOf(each).untilMs > nowMs)
  const last = Math.max(
    all.findIndex((each) => isFromRoot(each, trusted)),
    all.findLastIndex((each) => isFromRoot(each, unexpired) && !each.checkIssued(each)),
  )
  const own = last === -1 ? all : all.slice(0, last + 1)
  const issuers = authorities.filter((authority) => own.some((each) => hasIssued(authority, each)))
  const end = endOfPath(issuers.length > 0 ? issuers : authorities, authorities)
  return byEnd([...own, ...end]).map(validityOf)[0]
}

/** The certificate that expires first on the path that lasts longest, from one of `candidates` through `bundle` to a root. */
function endOfPath(
  candidates: readonly X509Certificate[],
  bundle: readonly X509Certificate[],
): X509Certificate[] {
  const ends = candidates.map((candidate) => {
    const rest = bundle.filter(({ subject }) => subject !== candidate.subject)
    const issuers = rest.filter((each) => hasIssued(each, candidate))
    return byEnd([candidate, ...endOfPath(issuers, rest)])[0]!
  })
  return byEnd(ends).slice(-1)
}

/** Whether one of `authorities` has issued the first certificate of `chain`, directly or through the others, which prove nothing by themselves. */
export function isFromAuthorities(
  chain: readonly X509Certificate[],
  authorities: readonly X509Certificate[],
  nowMs: number,
): boolean {
  const isCurrent = (certificate: X509Certificate): boolean => {
    const { fromMs, untilMs } = validityOf(certificate)
    return fromMs <= nowMs && nowMs <= untilMs
  }
  const trusted = authorities.filter(isCurrent)
  const intermediates = chain.filter((each) => each.ca && isCurrent(each))
  const reached = new Set(chain.slice(0, 1))
  for (const certificate of reached) {
    if (trusted.some((each) => each.raw.equals(certificate.raw) || hasIssued(each, certificate))) return true
    for (const each of intermediates) if (hasIssued(each, certificate)) reached.add(each)
  }
  return false
}

function isFromRoot(certificate: X509Certificate, authorities: readonly X509Certificate[]): boolean {
  return authorities.some((each) => hasIssued(each, certificate) && each.checkIssued(each))
}

function hasIssued(authority: X509Certificate, certificate: X509Certificate): boolean {
  return certificate.checkIssued(authority) && certificate.verify(authority.publicKey)
}

export function certificatesIn(text: string = ''): X509Certificate[] {
  return (text.match(certificateBlock) ?? []).map((block) => new X509Certificate(block))
}

/** It stops at the first root, because a bundle may have hundreds. */
export function hasRoot(text: string): boolean {
  return (text.match(certificateBlock) ?? []).some((block) => {
    if (!isCertificate(block)) return false
    const { subject, issuer } = new X509Certificate(block)
    return subject === issuer
  })
}

export function validityOf({ validFrom, validTo }: X509Certificate): Validity {
  return { fromMs: Date.parse(validFrom), untilMs: Date.parse(validTo) }
}

function byEnd(certificates: readonly X509Certificate[]): X509Certificate[] {
  return certificates.toSorted((one, other) => Date.parse(one.validTo) - Date.parse(other.validTo))
}

function keyFault(key: string, passphrase: string | undefined): string | undefined {
  if (!key.includes('PRIVATE KEY-----')) return 'contains no PEM private key'
  if (!/BEGIN ENCRYPTED PRIVATE KEY|Proc-Type: *4,ENCRYPTED/.test(key)) return undefined
  if (passphrase === undefined) return 'is encrypted, and no passphrase was given'
  try {
    createPrivateKey({ key, passphrase })
    return undefined
  } catch {
    return 'cannot be decrypted: the passphrase is wrong, or the key is damaged'
  }
}

export function certificatesFault(text: string): string | undefined {
  const blocks = text.match(certificateBlock) ?? []
  if (blocks.length === 0) return 'contains no PEM certificate (DER, PKCS #12 and JKS must be converted)'
  const damaged = blocks.findIndex((block) => !isCertificate(block))
  if (damaged !== -1) return `has a truncated or damaged certificate (number ${damaged + 1})`
  const lastLine = text.slice(text.lastIndexOf('\n') + 1)
  return lastLine !== '' && '-----BEGIN CERTIFICATE-----'.startsWith(lastLine) ? 'is truncated' : undefined
}

function isCertificate(block: string): boolean {
  try {
    return new X509Certificate(block).raw.length > 0
  } catch {
    return false
  }
}
