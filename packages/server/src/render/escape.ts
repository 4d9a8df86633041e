/** Control characters, Unicode line separators, and the controls that reorder text. */
const unsafe = /[\p{Cc}\u2028\u2029\p{Bidi_Control}]/gu

/** Makes text safe as part of one line of a terminal. The escapes are JSON's, so JSON output keeps its meaning. */
export function escapeControls(text: string): string {
  return text.replaceAll(unsafe, (char) =>
    char === '\n' ? '\\n' : `\\u${char.codePointAt(0)!.toString(16).padStart(4, '0')}`,
  )
}

/** {@link escapeControls} for text whose line breaks are the program's own. */
export function escapeLines(text: string): string {
  return text.split('\n').map(escapeControls).join('\n')
}
