import { createPublicKey, type KeyObject, sign, X509Certificate } from 'node:crypto'
import * as asn1 from 'asn1js'

/** The subject or the issuer of a certificate. */
export interface Party {
  readonly name: string
  /** Its private key, on the curve P-256. */
  readonly key: KeyObject
}

const oids = {
  commonName: '2.5.4.3',
  keyUsage: '2.5.29.15',
  subjectAltName: '2.5.29.17',
  basicConstraints: '2.5.29.19',
  ecdsaWithSha256: '1.2.840.10045.4.3.2',
} as const

const contextSpecific = 3

/** The self-signed certificate of an authority, as PEM. */
export function authorityCertificate(authority: Party): string {
  const keyCertSign = new asn1.BitString({ valueHex: Uint8Array.of(0b100), unusedBits: 2 })
  return certificate(1, authority, authority, [
    extension(oids.basicConstraints, true, sequence(new asn1.Boolean({ value: true }))),
    extension(oids.keyUsage, true, keyCertSign),
  ])
}

/** A certificate for `dnsName` that serves both a listener and a client, as PEM. */
export function holderCertificate(holder: Party, dnsName: string, authority: Party): string {
  const name = new asn1.Primitive({
    idBlock: { tagClass: contextSpecific, tagNumber: 2 },
    valueHex: Buffer.from(dnsName),
  })
  return certificate(2, holder, authority, [extension(oids.subjectAltName, false, sequence(name))])
}

/** X.509 version 3 (RFC 5280, 4.1), which Node.js reads but cannot write. It is valid at any time, so that no clock matters. */
function certificate(
  serialNumber: number,
  subject: Party,
  issuer: Party,
  extensions: readonly asn1.AsnType[],
): string {
  const algorithm = sequence(oid(oids.ecdsaWithSha256))
  const content = sequence(
    tagged(0, new asn1.Integer({ value: 2 })),
    new asn1.Integer({ value: serialNumber }),
    algorithm,
    nameOf(issuer),
    sequence(
      new asn1.UTCTime({ value: '700101000000Z' }),
      new asn1.GeneralizedTime({ value: '99991231235959Z' }),
    ),
    nameOf(subject),
    asn1.fromBER(createPublicKey(subject.key).export({ type: 'spki', format: 'der' })).result,
    tagged(3, sequence(...extensions)),
  )
  const signature = new asn1.BitString({ valueHex: sign('sha256', Buffer.from(content.toBER()), issuer.key) })
  return new X509Certificate(Buffer.from(sequence(content, algorithm, signature).toBER())).toString()
}

function nameOf({ name }: Party): asn1.AsnType {
  const attribute = sequence(oid(oids.commonName), new asn1.Utf8String({ value: name }))
  return sequence(new asn1.Set({ value: [attribute] }))
}

function extension(id: string, isCritical: boolean, value: asn1.AsnType): asn1.AsnType {
  // DER omits a field that has its default.
  const critical = isCritical ? [new asn1.Boolean({ value: true })] : []
  return sequence(oid(id), ...critical, new asn1.OctetString({ valueHex: value.toBER() }))
}

function tagged(tagNumber: number, value: asn1.AsnType): asn1.AsnType {
  return new asn1.Constructed({ idBlock: { tagClass: contextSpecific, tagNumber }, value: [value] })
}

function sequence(...value: asn1.AsnType[]): asn1.AsnType {
  return new asn1.Sequence({ value })
}

function oid(value: string): asn1.AsnType {
  return new asn1.ObjectIdentifier({ value })
}
