import { readFileSync } from 'node:fs'
import { registerHooks } from 'node:module'
import { fileURLToPath } from 'node:url'
import type { Edit, PlantedBug } from './planted-bug.ts'

/** The URL of the file that `edit` changes. */
function urlOf({ package: name = 'raft' }: PlantedBug, edit: Edit): URL {
  return new URL(`src/${edit.file}`, import.meta.resolve(`@quorate/${name}/package.json`))
}

/** `source` with `edit` made. @throws Error if the text to replace is not there exactly once */
export function applyEdit(source: string, { file, find, replace }: Edit): string {
  const parts = source.split(find)
  if (parts.length === 2) return parts.join(replace)
  throw new Error(`${file} holds ${JSON.stringify(find)} ${parts.length - 1} times instead of once`)
}

/** Makes sure that every edit of `bug` still fits the source. @throws Error where one does not */
export function checkEdits(bug: PlantedBug): void {
  for (const edit of bug.edits) applyEdit(readFileSync(fileURLToPath(urlOf(bug, edit)), 'utf8'), edit)
}

/**
 * Loads the package with `bug` from now on, in this thread only.
 *
 * The shipped code has no hooks for this: the edits are applied while the modules load.
 */
export function plant(bug: PlantedBug): void {
  const edits = new Map<string, Edit[]>()
  for (const edit of bug.edits) {
    const { href } = urlOf(bug, edit)
    edits.set(href, [...(edits.get(href) ?? []), edit])
  }
  registerHooks({
    load(url, context, nextLoad) {
      const loaded = nextLoad(url, context)
      const here = edits.get(url)
      if (here === undefined) return loaded
      const source = here.reduce(applyEdit, sourceText(loaded.source))
      return { ...loaded, source }
    },
  })
}

function sourceText(source: unknown): string {
  return typeof source === 'string' ? source : new TextDecoder().decode(source as Uint8Array)
}
