/** A token, or the contents of a pair of brackets. */
type Item = string | Group
interface Group {
  readonly bracket: string
  readonly items: Item[]
}

/** An object literal or an assignment, which gives values to some names. */
export interface Writer {
  /** It spreads an object other than the input, and so may be a copy. */
  isCopy: boolean
  /** It may give a value to any name. */
  isOpen: boolean
  /** The names that it sets, each with whether the value is the input's field of that name. */
  readonly names: Map<string, boolean>
  /** If it spreads the input: the fields that a destructuring has taken out of it. */
  inputWithout?: ReadonlySet<string> | undefined
}

/** What the brackets of a command show. */
export interface Structure {
  readonly writers: readonly Writer[]
  /** The fields of its input that it accesses or destructures. */
  readonly inputReads: ReadonlySet<string>
  readonly hasSpread: boolean
  /** It has a pattern such as `{ id, ...rest }`. */
  readonly hasRest: boolean
  /** A property of an edited row may be assigned without its name in the text: by a computed name, or by another function. */
  readonly lendsRows: boolean
}

const isWord = (item: Item | undefined): item is string =>
  typeof item === 'string' && /^[A-Za-z_$][\w$]*$/.test(item)
const isGroup = (item: Item | undefined, bracket: string): item is Group =>
  typeof item === 'object' && item.bracket === bracket
const beforeLiteral: ReadonlySet<unknown> = new Set([',', '=', ':', '?', '...', 'return', '||', '&&', '??'])

/** @param tokens - those of a function, without spaces and comments */
export function structureOf(tokens: readonly string[]): Structure {
  const open: Group[] = [{ bracket: '', items: [] }]
  for (const token of tokens) {
    const { items } = open.at(-1) as Group
    if (/^[)\]}]$/.test(token)) open.length = Math.max(1, open.length - 1)
    else if (/^[([{]$/.test(token)) items.push((open[open.length] = { bracket: token, items: [] }))
    else items.push(token)
  }
  const { writers, inputReads, hasSpread, hasRest, lendsRows } = new Scan(open[0] as Group)
  return { writers, inputReads, hasSpread, hasRest, lendsRows }
}

class Scan implements Structure {
  readonly writers: Writer[] = []
  readonly inputReads = new Set<string>()
  hasSpread = false
  hasRest = false
  lendsRows = false
  /** By variable: the field of the input that it holds. */
  readonly #fields = new Map<string, string>()
  /** The variables that hold the input, each with the fields that it lacks. */
  readonly #inputs = new Map<string, ReadonlySet<string>>()
  /** The variables that are declared or assigned in the body, and so may hold something else. */
  readonly #rebound = new Set<string>()
  /** The variables that hold the transaction or an edited row. */
  readonly #editors = new Set<Item | undefined>()
  /** The variables that are passed to a function, and those that are passed to one that is not a method. */
  readonly #arguments = new Set<Item | undefined>()
  readonly #lent = new Set<Item | undefined>()
  /** They need all bindings. */
  readonly #later: (() => void)[] = []

  constructor({ items }: Group) {
    const end = items.findIndex((item) => item === '=>' || isGroup(item, '('))
    const [tx, input] = entriesOf(
      items[end] === '=>' ? items.slice(0, end) : ((items[end] as Group)?.items ?? []),
    )
    this.#editors.add(tx?.[0])
    this.#bindInput(input?.[0])
    this.#visit({ bracket: '', items: items.slice(end + 1) })
    for (const step of this.#later) step()
    this.lendsRows ||= [...this.#editors].some((name) => this.#arguments.has(name))
  }

  #bindInput(pattern: Item | undefined): void {
    if (isWord(pattern)) this.#inputs.set(pattern, new Set())
    if (!isGroup(pattern, '{')) return
    const taken = new Set<string>()
    for (const [first, second, third] of entriesOf(pattern.items)) {
      if (first === '...' && isWord(second)) {
        this.hasRest = true
        this.#inputs.set(second, taken)
      } else if (isWord(first)) {
        for (const names of [taken, this.inputReads]) names.add(first)
        const variable = second === ':' ? third : first
        if (isWord(variable)) this.#fields.set(variable, first)
      }
    }
  }

  #bindOthers(pattern: Item): void {
    if (typeof pattern === 'string') return void this.#rebound.add(pattern)
    this.hasRest ||= pattern.bracket === '{' && pattern.items.includes('...')
    for (const [i, item] of pattern.items.entries()) if (pattern.items[i + 1] !== ':') this.#bindOthers(item)
  }

  #visit({ bracket, items }: Group): void {
    for (const [i, item] of items.entries()) {
      const before = items[i - 1]
      const after = items[i + 1]
      const isMember = before === '.' || before === '?.'
      const isAssigned =
        after === '=' || (typeof after === 'string' && /^([-+*/%]|\?\?|\|\||&&)=$/.test(after))
      const isIndex =
        isGroup(item, '[') &&
        (typeof before === 'object' || (isWord(before) && !/^(const|let|var)$/.test(before)))
      if (isMember && typeof item === 'string') {
        if (this.#inputs.has(items[i - 2] as string)) this.inputReads.add(item)
        if (item === 'assign') this.#assignsAnything()
        if (after === '=') this.#later.push(() => this.#assignment(item, items.slice(i + 2, i + 6)))
      } else if (isIndex && isAssigned) this.#assignsAnything()
      else if (
        after === '=' &&
        isGroup(item, '{') &&
        this.#inputs.has(items[i + 2] as string) &&
        items[i + 3] !== '.'
      )
        this.#bindInput(item)
      else if (
        isAssigned ||
        after === 'of' ||
        after === '=>' ||
        (isGroup(item, '(') && items.slice(Math.max(0, i - 2), i).includes('function'))
      ) {
        this.#bindOthers(item)
        if (after === '=' && /^[\w$.]+\.edit$/.test(pathAt(items, i + 2))) this.#editors.add(item)
      } else if (typeof item === 'object') {
        if (item.bracket === '(' && isWord(before) && !/^(if|while|switch|return)$/.test(before))
          this.#call(item, items[i - 2] === '.')
        const isLiteral =
          item.bracket === '{' && (i === 0 ? bracket === '(' || bracket === '[' : beforeLiteral.has(before))
        if (isLiteral) this.#later.push(() => this.#literal(item, before === '=' ? items[i - 2] : item))
        this.#visit(item)
      }
    }
  }

  #call({ items }: Group, isMethod: boolean): void {
    for (const argument of entriesOf(items)) {
      this.lendsRows ||= argument.at(-2) === 'edit'
      if (argument.length !== 1) continue
      this.#arguments.add(argument[0])
      if (!isMethod) this.#lent.add(argument[0])
    }
  }

  #assignsAnything(): void {
    this.lendsRows = true
    this.writers.push({ isCopy: true, isOpen: true, names: new Map() })
  }

  #assignment(name: string, following: readonly Item[]): void {
    const length = following[1] === '.' ? 3 : 1
    const next = following[length]
    // A word begins the next statement.
    const isWhole = next === undefined || next === ';' || next === ',' || isWord(next)
    const isInput = isWhole && this.#isInputField(name, following.slice(0, length))
    this.writers.push({ isCopy: false, isOpen: false, names: new Map([[name, isInput]]) })
  }

  /** @param holder - the literal, or the variable that holds it */
  #literal({ items }: Group, holder: Item | undefined): void {
    const writer: Writer = { isCopy: false, isOpen: this.#lent.has(holder), names: new Map() }
    for (const [first, ...rest] of entriesOf(items)) {
      if (first === '...') {
        this.hasSpread = true
        const variable = rest.length === 1 && !this.#rebound.has(rest[0] as string) ? rest[0] : undefined
        writer.inputWithout = this.#inputs.get(variable as string)
        if (writer.inputWithout !== undefined) continue
        writer.isOpen ||= writer.isCopy
        writer.isCopy = true
        for (const name of writer.names.keys()) writer.names.set(name, false)
      } else if (typeof first === 'string') {
        const name = first.replaceAll(/["']/g, '')
        writer.names.set(name, this.#isInputField(name, rest.length === 0 ? [first] : rest.slice(1)))
      } else writer.isOpen ||= first !== undefined
    }
    this.writers.push(writer)
  }

  #isInputField(name: string, [variable, dot, field, more]: readonly Item[]): boolean {
    if (!isWord(variable) || this.#rebound.has(variable) || more !== undefined) return false
    if (dot === undefined) return this.#fields.get(variable) === name
    return dot === '.' && field === name && this.#inputs.has(variable)
  }
}

/** The tokens from `start` to the next bracket, such as `tx.items.edit`. */
function pathAt(items: readonly Item[], start: number): string {
  const end = items.findIndex((item, i) => i >= start && typeof item === 'object')
  return (items.slice(start, end) as string[]).join('')
}

function entriesOf(items: readonly Item[]): Item[][] {
  const entries: Item[][] = [[]]
  for (const item of items) {
    if (item === ',') entries.push([])
    else entries.at(-1)?.push(item)
  }
  return entries
}
