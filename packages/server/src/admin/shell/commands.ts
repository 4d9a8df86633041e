import { ServerError } from '../../errors.ts'
import type { Directory, Place } from './tree.ts'

/** The shell's position in a tree. */
export interface Position {
  readonly root: Directory
  /** Names from the root on; none at the root itself. */
  readonly path: readonly string[]
}

/** The result of a line: its output, and the new position. */
export interface Answer {
  readonly lines: Iterable<string>
  readonly path: readonly string[]
}

/** What can be typed, with what it does. */
const shellCommands = {
  cat: 'FILE...: print files',
  cd: '[DIRECTORY]: change directory (default: the root)',
  find: '[PATH...]: list paths recursively',
  ls: '[PATH...]: list directories',
  pwd: 'print the current directory',
  tree: '[PATH...]: print directories and files recursively',
  help: 'list the commands',
  exit: 'leave the shell',
} as const

/**
 * Executes one line of the shell.
 *
 * @throws USAGE for an unknown command or path
 */
export function runLine(position: Position, words: readonly string[]): Answer {
  const { path } = position
  const [command = '', ...places] = words
  const stay = (lines: Iterable<string>): Answer => ({ lines, path })
  const given = places.length > 0 ? places : ['.']
  switch (command) {
    case '':
      return stay([])
    case 'cat':
      return stay(places.flatMap((place) => textOf(find(position, place), place)))
    case 'cd': {
      const target = resolve(position, places[0] ?? '/')
      if (find(position, places[0] ?? '/').kind === 'file')
        throw unknown(`${places[0]} is not a directory`, 'Print it with cat')
      return { lines: [], path: target }
    }
    case 'find':
      return stay(each(given, (place) => pathsBelow(place === '.' ? '.' : place, find(position, place))))
    case 'ls':
      return stay(
        each(given, (place) => {
          const found = find(position, place)
          return found.kind === 'file' ? [place] : found.names()
        }),
      )
    case 'pwd':
      return stay([`/${path.join('/')}`])
    case 'tree':
      return stay(each(given, (place) => linesBelow(find(position, place), '')))
    case 'help':
      return stay(Object.entries(shellCommands).map(([name, does]) => `${name} ${does}`))
    default:
      throw unknown(`unknown shell command "${command}"`, 'Type help to list the commands')
  }
}

/** The completions of `word`: commands at the start of a line, and paths after that. */
export function completions(position: Position, line: string): readonly string[] {
  const words = line.split(/\s+/)
  const word = words.at(-1) ?? ''
  if (words.length === 1) return Object.keys(shellCommands).filter((name) => name.startsWith(word))
  const slash = word.lastIndexOf('/') + 1
  const [before, begun] = [word.slice(0, slash), word.slice(slash)]
  try {
    const directory = find(position, before === '' ? '.' : before)
    if (directory.kind === 'file') return []
    const found: string[] = []
    for (const name of directory.names()) {
      if (!name.startsWith(begun)) continue
      found.push(`${before}${name}${directory.get(name)?.kind === 'directory' ? '/' : ''}`)
      if (found.length === mostCompletions) break
    }
    return found
  } catch {
    return []
  }
}

/** More would be too many to read. */
const mostCompletions = 100

function find(position: Position, place: string): Place {
  let found: Place = position.root
  for (const name of resolve(position, place)) {
    const next: Place | undefined = found.kind === 'directory' ? found.get(name) : undefined
    if (next === undefined) throw unknown(`no such file or directory: ${place}`, 'List the directory with ls')
    found = next
  }
  return found
}

/** The names that lead to a place from the root on. */
function resolve({ path, root }: Position, place: string): readonly string[] {
  const names = place.startsWith('/') ? [] : [...path]
  for (const name of place.split('/')) {
    if (name === '..') names.pop()
    else if (name !== '' && name !== '.') names.push(name)
  }
  // Kafka's shell has it all below /image.
  return names[0] === 'image' && root.get('image') === undefined ? names.slice(1) : names
}

function textOf(found: Place, place: string): readonly string[] {
  if (found.kind === 'directory') throw unknown(`${place} is a directory`, 'List it with ls or tree')
  const content = found.content()
  return [typeof content === 'string' ? content : JSON.stringify(content, undefined, 2)]
}

function* pathsBelow(path: string, place: Place): Generator<string, void, undefined> {
  yield path
  if (place.kind === 'file') return
  for (const name of place.names()) yield* pathsBelow(`${path.replace(/\/$/, '')}/${name}`, place.get(name)!)
}

function* linesBelow(place: Place, indent: string): Generator<string, void, undefined> {
  if (place.kind === 'file') {
    yield `${indent}${JSON.stringify(place.content())}`
    return
  }
  for (const name of place.names()) {
    const inner = place.get(name)!
    if (inner.kind === 'file') yield `${indent}${name}: ${JSON.stringify(inner.content())}`
    else {
      yield `${indent}${name}:`
      yield* linesBelow(inner, `${indent}  `)
    }
  }
}

function* each(
  places: readonly string[],
  linesOf: (place: string) => Iterable<string>,
): Generator<string, void, undefined> {
  for (const place of places) yield* linesOf(place)
}

function unknown(what: string, action: string): ServerError {
  return new ServerError('USAGE', what, action)
}
