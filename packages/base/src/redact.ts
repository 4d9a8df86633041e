const privateKey = /-----BEGIN [A-Z ]*PRIVATE KEY-----.*?(?:-----END [A-Z ]+-----|$)/gs
// A port is no password. The limit keeps the search linear in a long text without spaces. A URL that was resolved as a path has lost a slash.
const loginOfUrl = /(?<=:\/\/?)[^\s:/[]*:(?!\d{1,5}[/,"'])\S{1,2048}@/g
const loginOfAddress = /(?<=^|[\s"'(,])[\w.-]+:(?!\/\/|\d{1,5},)\S{1,2048}@(?=[\w.-]+:\d)/g

/** Hides a private key or a login in a value that was given as an address. The path of a socket has no login. */
export function redact(address: unknown): string {
  return String(address)
    .replaceAll(privateKey, '(hidden)')
    .replace(/^(?!unix:)([a-z][a-z\d+]*:\/\/)?[^:/]*:(?!\/\/).+@/is, '$1(hidden)@')
}

/** Hides private keys, and the login of a URL or a `host:port`. A message may also quote rows, tags and principals with mail addresses. */
export function redactMessage(message: string): string {
  return message
    .replaceAll(privateKey, '(hidden)')
    .replaceAll(loginOfUrl, '(hidden)@')
    .replaceAll(loginOfAddress, '(hidden)@')
}
