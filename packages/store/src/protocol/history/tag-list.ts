import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import { VarintReader, writeText, writeVarint } from '../../schema/bytes/varint.ts'

const scratch = new ByteWriter()

export function writeTexts(out: ByteWriter, texts: readonly string[]): void {
  writeVarint(out, texts.length)
  for (const text of texts) writeText(out, text)
}

/** Whether the list that {@link writeTexts} wrote has the text with these bytes. @throws RangeError */
export function hasText(from: VarintReader, text: Uint8Array): boolean {
  for (let left = from.varint(); left > 0; left--) if (from.bytes(text) === text) return true
  return false
}

/** @throws RangeError */
export function readTexts(from: VarintReader): string[] {
  return from.list(() => from.text())
}

/** The tags of an event as {@link writeTexts} wrote them. The index copies and hashes these bytes, and so makes no strings. */
export class TagList {
  readonly bytes: Uint8Array

  private constructor(bytes: Uint8Array) {
    this.bytes = bytes
  }

  static of(tags: readonly string[]): TagList {
    scratch.length = 0
    writeTexts(scratch, tags)
    return new TagList(scratch.copy())
  }

  /** A view of the next list. @throws RangeError */
  static read(from: VarintReader): TagList {
    const { at } = from
    for (let left = from.varint(); left > 0; left--) from.skip(from.varint())
    return new TagList(from.since(at))
  }

  /** Whether the first is `unknownTag`, which is empty. */
  get areUnknown(): boolean {
    return this.bytes[1] === 0
  }

  texts(): string[] {
    return readTexts(new VarintReader(this.bytes))
  }
}
