/** Decides which tests of a release use only its public API, directly and through their helpers. */
import { globSync } from 'node:fs'
import { join, relative } from 'node:path'
import { type Binding, Modules, type Statement } from './modules.ts'
import { isPublished, PublicApi } from './public-api.ts'

/** A test file, relative to the checkout. */
export interface Verdict {
  readonly file: string
  /** The private export or file that keeps all of it from running. */
  readonly obstacle: string | undefined
  /** Its top-level statements that declare tests and use something private. */
  readonly leftOut: number
}

/** What code depends on: a statement, the loading of a helper, or the name of something private. */
type Need = Statement | { readonly loaded: string } | string

/** The other tests in `test/` check the repository, and those of campaigns and tools do not test the product. */
const otherTests = [
  'examples/*/test/**/*.test.ts',
  'test/*.integration.test.ts',
  'test/compatibility/**/*.test.ts',
]

export class Selection {
  readonly api: PublicApi
  readonly modules: Modules
  readonly #root: string
  readonly #needs = new Map<Need, readonly Need[]>()
  readonly #loadings = new Map<string, Need>()

  constructor(root: string) {
    this.#root = root
    this.modules = new Modules(root)
    this.api = new PublicApi(this.modules)
  }

  /** The tests of published packages, of examples and of the manual, relative to the checkout. */
  testFiles(): string[] {
    const packages = this.modules.projects
      .filter(isPublished)
      .map(({ directory }) => relative(this.#root, directory))
    const patterns = [...packages.map((directory) => `${directory}/test/**/*.test.ts`), ...otherTests]
    return globSync(patterns, { cwd: this.#root, exclude: ['**/node_modules'] }).toSorted()
  }

  verdictOn(file: string): Verdict {
    const path = join(this.#root, file)
    const tests = this.modules.get(path).statements.filter((statement) => this.#declaresTests(statement))
    const obstacles = tests.flatMap((test) => this.#obstacleOf(test) ?? [])
    const obstacle =
      this.#obstacleOf(this.#loading(path)) ?? (obstacles.length === tests.length ? obstacles[0] : undefined)
    return { file, obstacle, leftOut: obstacles.length }
  }

  /**
   * The text of every test file and helper that has been examined, without the statements that use something private. Their names
   * stay declared, so that imports resolve, and every line keeps its number.
   */
  publicTexts(): Map<string, string> {
    const texts = new Map<string, string>()
    for (const file of this.#loadings.keys()) {
      let { text } = this.modules.get(file)
      for (const statement of this.modules.get(file).statements.toReversed()) {
        if (this.#obstacleOf(statement) === undefined) continue
        const { start, end, declares, isExported } = statement
        // `var`, because each overload of a function declares its name.
        const names = declares.length === 0 ? '' : `${isExported ? 'export ' : ''}var ${declares.join(', ')}`
        text = `${text.slice(0, start)}${names};${text.slice(start, end).replaceAll(/[^\n]/g, '')}${text.slice(end)}`
      }
      texts.set(file, text)
    }
    return texts
  }

  /** Any other statement of a test file that is not a declaration, such as a hook, affects all of its tests. */
  #declaresTests({ file, declares, start, end }: Statement): boolean {
    const text = this.modules.get(file).text.slice(start, end)
    return file.endsWith('.test.ts') && declares.length === 0 && /\btest(?!dir)\w*\(/.test(text)
  }

  #obstacleOf(start: Need): string | undefined {
    const reached = new Set([start])
    for (const need of reached) {
      if (typeof need === 'string') return need
      if (!this.#needs.has(need))
        this.#needs.set(need, 'loaded' in need ? this.#needsToLoad(need.loaded) : this.#needsToRun(need))
      for (const next of this.#needs.get(need)!) reached.add(next)
    }
    return undefined
  }

  #loading(file: string): Need {
    if (!this.#loadings.has(file)) this.#loadings.set(file, { loaded: file })
    return this.#loadings.get(file)!
  }

  #needsToLoad(file: string): Need[] {
    const { loads, statements } = this.modules.get(file)
    return [
      ...loads.filter((other) => !this.api.isSource(other)).map((helper) => this.#loading(helper)),
      ...statements.filter((statement) => statement.declares.length === 0 && !this.#declaresTests(statement)),
    ]
  }

  #needsToRun({ file, names, texts }: Statement): Need[] {
    const { imports, statements } = this.modules.get(file)
    return [
      ...statements.filter(({ declares }) => declares.some((name) => names.has(name))),
      ...[...names].flatMap((name) => (imports.has(name) ? this.#needsOfImport(imports.get(name)!) : [])),
      ...texts.flatMap((text) => this.#needsOfText(text, file)),
    ]
  }

  #needsOfImport({ file, name }: Binding): Need[] {
    if (this.api.entries.has(file)) return []
    if (this.api.isSource(file)) {
      const isPublic = this.api.publicNamesOf(file).get(name) !== undefined
      return isPublic ? [] : [`${name} of ${relative(this.#root, file)}`]
    }
    const exports = [...this.modules.exportsOf(file)].filter(
      ([exported]) => name === '*' || name === exported,
    )
    return exports.flatMap(([, origin]) =>
      origin.name === '*' || this.api.isSource(origin.file)
        ? this.#needsOfImport(origin)
        : this.modules.get(origin.file).statements.filter(({ declares }) => declares.includes(origin.name)),
    )
  }

  /** A string can name a file that a test imports later, starts as a process, or reads. */
  #needsOfText(text: string, from: string): Need[] {
    const file = [text, `./${text}`, `./${relative(join(from, '..'), join(this.#root, text))}`]
      .map((specifier) => this.modules.resolve(specifier, from))
      .find((found) => found !== undefined)
    if (file !== undefined && !this.api.isSource(file))
      return [this.#loading(file), ...this.modules.get(file).statements]
    if (file !== undefined) return this.api.entries.has(file) ? [] : [relative(this.#root, file)]
    // An example has a `src` of its own.
    const namesSources =
      /^(\S*\/)?(src|compat)(\/\S*)?$/.test(text) && !relative(this.#root, from).startsWith('examples')
    return namesSources ? [`the path ${text}`] : []
  }
}
