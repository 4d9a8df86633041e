import { readFile } from 'node:fs/promises'
import { replaceFile } from '@quorate/base/durable-file'

/** What is in `file`, parsed; undefined if there is none. @throws what the file system throws, SyntaxError */
export async function readJson(file: string): Promise<unknown> {
  const text = await readText(file)
  return text === undefined ? undefined : JSON.parse(text)
}

/** What is in `file`; undefined if there is none. @throws what the file system throws */
export async function readText(file: string): Promise<string | undefined> {
  try {
    return await readFile(file, 'utf8')
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw error
  }
}

/** Writes `content`, for people to read too. A crash leaves all of it or what was there before. */
export function writeJson(file: string, content: unknown): Promise<void> {
  return replaceFile(file, Buffer.from(`${JSON.stringify(content, undefined, 2)}\n`))
}
