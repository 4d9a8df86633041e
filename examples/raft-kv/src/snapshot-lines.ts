import type { Entry } from './commands.ts'

/** A snapshot has one line for each entry. */
export function lineOf(entry: readonly [string, Entry]): Uint8Array {
  return Buffer.from(`${JSON.stringify(entry)}\n`)
}

/** The entries of a snapshot, some at a time. A piece of `contents` may end anywhere. */
export async function* entriesIn(contents: AsyncIterable<Uint8Array>): AsyncIterable<[string, Entry][]> {
  const decoder = new TextDecoder()
  let rest = ''
  for await (const piece of contents) {
    const lines = decoder.decode(piece, { stream: true }).split('\n')
    lines[0] = rest + lines[0]!
    rest = lines.pop()!
    if (lines.length > 0) yield lines.map((line) => JSON.parse(line) as [string, Entry])
  }
}
