/** The parsed option `secret`. */
export interface SecretEntries {
  /** The entries other than `none`, in order, as hexadecimal digits. */
  readonly secrets: readonly string[]
  /** `none` is the first entry. */
  readonly connectsPlain: boolean
  /** `none` is one of the entries. */
  readonly trustsNetwork: boolean
}

/** Completes the sentence "it must be ...". A passphrase would not do, because any client can test guesses offline. */
export const secretFormat: string =
  '64 random hexadecimal digits, as `openssl rand -hex 32` prints them, or `none`; or up to three of those, separated by commas'

/** Undefined unless `text` has {@link secretFormat}. */
export function parseEntries(text: string): SecretEntries | undefined {
  const entries = text.split(',', 4).map((entry) => entry.trim())
  if (entries.length > 3 || !entries.every((entry) => /^(?:none|[\da-fA-F]{64})$/.test(entry)))
    return undefined
  return {
    secrets: entries.filter((entry) => entry !== 'none'),
    connectsPlain: entries[0] === 'none',
    trustsNetwork: entries.includes('none'),
  }
}
