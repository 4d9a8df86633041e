/** Hides private keys and the logins of URLs, in a text that quotes an address or a path. */
export function redact(text: string): string {
  return text
    .replaceAll(/-----BEGIN [A-Z ]*PRIVATE KEY-----.*?(?:-----END [A-Z ]+-----|$)/gs, '(hidden)')
    .replaceAll(/(?<=^|[\s"'(])([a-z][a-z\d+]*:\/\/)?[^\s"'(:/]*:(?!\/\/|\\)\S+@/gi, (login, scheme = '') =>
      // A principal can have a mail address.
      login.startsWith('User:') ? login : `${scheme}(hidden)@`,
    )
}
