/** The kinds of requests, which accept different headers. */
export type Operation = 'put' | 'get' | 'list' | 'delete'

/** The client sets these itself, or they would change what a request stores or returns. */
const reserved =
  /^(?:authorization|host|connection|keep-alive|upgrade|expect|range|transfer-encoding|if-.*|content-(?:length|md5|encoding)|x-amz-(?:date|content-sha256|security-token|copy-source.*))$/
const customerKey = 'x-amz-server-side-encryption-customer-'
const ofEveryRequest: ReadonlySet<string> = new Set(['x-amz-expected-bucket-owner', 'x-amz-request-payer'])

/** Why the option `headers` is invalid, if it is. The text quotes no value. */
export function headersProblem(headers: unknown): string | undefined {
  if (Object.prototype.toString.call(headers) !== '[object Object]') return 'headers must be a plain object'
  const names = new Set<string>()
  for (const [given, value] of Object.entries(headers as object)) {
    const name = given.toLowerCase()
    if (!/^[\w-]+$/.test(name) || names.has(name))
      return 'headers must have distinct names of letters, digits, - and _'
    if (reserved.test(name)) return `headers must not have ${name}`
    if (typeof value !== 'string' || !/^[ -~]*$/.test(value))
      return `the header ${name} must be a string of printable ASCII`
    names.add(name)
  }
  return undefined
}

/** The user's extra headers. */
export class ExtraHeaders {
  readonly #entries: readonly (readonly [name: string, value: string])[]

  constructor(headers: Readonly<Record<string, string>> = {}) {
    this.#entries = Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value])
  }

  /** The values that may be keys or tokens. Hiding a short one would garble messages. */
  get secrets(): string[] {
    return this.#entries
      .filter(
        ([name, value]) => value.length >= 8 && (name === `${customerKey}key` || !name.startsWith('x-amz-')),
      )
      .map(([, value]) => value)
  }

  /** S3 refuses a read that has a header of an upload, such as `x-amz-server-side-encryption`. */
  of(operation: Operation): Record<string, string> {
    const applies = (name: string): boolean =>
      operation === 'put' ||
      (operation === 'get' && name.startsWith(customerKey)) ||
      ofEveryRequest.has(name) ||
      !name.startsWith('x-amz-')
    return Object.fromEntries(this.#entries.filter(([name]) => applies(name)))
  }
}
