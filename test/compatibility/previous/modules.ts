/** Parses the files of a checkout into their imports, exports and top-level statements. */
import { existsSync, globSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { ts } from 'ts-morph'

/** An export of a file; `*` is all of them. */
export interface Binding {
  readonly file: string
  readonly name: string
}

/** A top-level statement that exists at run time. */
export interface Statement {
  readonly file: string
  readonly start: number
  readonly end: number
  /** Empty unless it is a declaration. */
  readonly declares: readonly string[]
  readonly isExported: boolean
  /** The identifiers and the string literals in it, outside types. */
  readonly names: ReadonlySet<string>
  readonly texts: readonly string[]
}

export interface Module {
  readonly text: string
  /** The files of the checkout that it loads. */
  readonly loads: readonly string[]
  /** By local name. */
  readonly imports: ReadonlyMap<string, Binding>
  /** By exported name. A binding in the file itself has the local name. */
  readonly exports: ReadonlyMap<string, Binding>
  /** The files of `export * from`. */
  readonly forwards: readonly string[]
  readonly statements: readonly Statement[]
}

/** A project of the workspace. */
export interface Project {
  readonly directory: string
  readonly manifest: {
    readonly name: string
    readonly private?: boolean
    readonly exports?: Readonly<Record<string, string>>
    readonly bin?: Readonly<Record<string, string>>
    readonly dependencies?: object
    readonly devDependencies?: object
  }
}

export function projectsOf(root: string): Project[] {
  return globSync(['*/package.json', '{packages,examples}/*/package.json'], { cwd: root }).map((file) => ({
    directory: join(root, dirname(file)),
    manifest: JSON.parse(readFileSync(join(root, file), 'utf8')),
  }))
}

/** The modules of the checkout at `root`. Files have absolute paths. */
export class Modules {
  readonly projects: readonly Project[]
  readonly #parsed = new Map<string, Module>()
  readonly #exports = new Map<string, ReadonlyMap<string, Binding>>()

  constructor(root: string) {
    this.projects = projectsOf(root)
  }

  get(file: string): Module {
    if (!this.#parsed.has(file)) this.#parsed.set(file, this.#parse(file))
    return this.#parsed.get(file)!
  }

  /** The TypeScript file that an import names; undefined if that is not in the checkout. */
  resolve(specifier: string, from: string): string | undefined {
    if (specifier.startsWith('.')) return existing(join(dirname(from), specifier))
    for (const { directory, manifest } of this.projects)
      for (const [path, target] of Object.entries(manifest.exports ?? {}))
        if (path.replace('.', manifest.name) === specifier) return existing(join(directory, target))
    return undefined
  }

  /** The names that `file` exports at run time, each with the declaration that it stands for. */
  exportsOf(file: string): ReadonlyMap<string, Binding> {
    if (this.#exports.has(file)) return this.#exports.get(file)!
    const { exports, forwards } = this.get(file)
    const all = new Map(forwards.flatMap((other) => Array.from(this.exportsOf(other))))
    for (const [name, binding] of exports) all.set(name, this.#origin(file, binding))
    this.#exports.set(file, all)
    return all
  }

  #origin(file: string, binding: Binding): Binding {
    const source = binding.file === file ? this.get(file).imports.get(binding.name) : binding
    return source === undefined ? binding : (this.exportsOf(source.file).get(source.name) ?? source)
  }

  #parse(file: string): Module {
    const text = readFileSync(file, 'utf8')
    const [imports, exports] = [new Map<string, Binding>(), new Map<string, Binding>()]
    const [loads, forwards, statements]: [string[], string[], Statement[]] = [[], [], []]
    for (const node of ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true).statements) {
      if (!ts.isImportDeclaration(node) && !ts.isExportDeclaration(node)) {
        if (ts.isInterfaceDeclaration(node) || ts.isTypeAliasDeclaration(node)) continue
        const statement = statementOf(file, node)
        statements.push(statement)
        if (statement.isExported) for (const name of statement.declares) exports.set(name, { file, name })
        continue
      }
      if (ts.isImportDeclaration(node) ? node.importClause?.isTypeOnly : node.isTypeOnly) continue
      const specifier = (node.moduleSpecifier as ts.StringLiteral | undefined)?.text
      const source = specifier === undefined ? undefined : this.resolve(specifier, file)
      if (source !== undefined) loads.push(source)
      const list = ts.isImportDeclaration(node) ? node.importClause?.namedBindings : node.exportClause
      const into = ts.isImportDeclaration(node) ? imports : exports
      if (list === undefined) {
        if (source !== undefined && into === exports) forwards.push(source)
      } else if (source !== undefined || into === exports) {
        for (const [alias, name] of namesIn(list)) into.set(alias, { file: source ?? file, name })
      }
    }
    return { text, loads, imports, exports, forwards, statements }
  }
}

function existing(file: string): string | undefined {
  return /\.tsx?$/.test(file) && existsSync(file) ? file : undefined
}

/** Pairs of the new name and the name in the other file. */
function namesIn(list: ts.NamedImportBindings | ts.NamedExportBindings): [string, string][] {
  if (!('elements' in list)) return [[list.name.text, '*']]
  return [...list.elements]
    .filter(({ isTypeOnly }) => !isTypeOnly)
    .map(({ name, propertyName = name }) => [name.text, propertyName.text])
}

function statementOf(file: string, node: ts.Statement): Statement {
  const [names, texts]: [Set<string>, string[]] = [new Set(), []]
  function visit(child: ts.Node): void {
    if (ts.isTypeNode(child) && !ts.isExpressionWithTypeArguments(child)) return
    if (ts.isIdentifier(child) && !isPropertyName(child)) names.add(child.text)
    if (ts.isStringLiteral(child) || ts.isTemplateLiteralToken(child)) texts.push(child.text)
    child.forEachChild(visit)
  }
  visit(node)
  const modifiers = ts.canHaveModifiers(node) ? ts.getModifiers(node) : undefined
  const isExported = modifiers?.some(({ kind }) => kind === ts.SyntaxKind.ExportKeyword) ?? false
  return { file, start: node.getStart(), end: node.end, declares: declaredBy(node), isExported, names, texts }
}

function isPropertyName(node: ts.Identifier): boolean {
  const { parent } = node
  const hasKey =
    ts.isPropertyAccessExpression(parent) || ts.isPropertyAssignment(parent) || ts.isClassElement(parent)
  return hasKey && parent.name === node
}

function declaredBy(node: ts.Node): string[] {
  if (ts.isIdentifier(node)) return [node.text]
  if (ts.isVariableStatement(node))
    return node.declarationList.declarations.flatMap(({ name }) => declaredBy(name))
  if (ts.isObjectBindingPattern(node) || ts.isArrayBindingPattern(node))
    return [...node.elements].flatMap(declaredBy)
  const isNamed = ts.isBindingElement(node) || ts.isFunctionDeclaration(node) || ts.isClassDeclaration(node)
  return isNamed && node.name !== undefined ? declaredBy(node.name) : []
}
