import { join } from 'node:path'
import { Project, ts } from 'ts-morph'

/** Limits the descent through generic types, which can nest without end. */
const maxDepth = 4

/**
 * The functions that a program can pass to the exports of `entryFiles`, or to what those return. Each is named by its owner and its
 * member or parameter, as in `StateMachine.apply` and `command.run`.
 *
 * @param isWhole - whether the functions of the type with this name are left out when a program passes it
 */
export function userFunctions(
  root: string,
  entryFiles: readonly string[],
  isWhole: (name: string) => boolean,
): string[] {
  const project = new Project({
    tsConfigFilePath: join(root, 'tsconfig.base.json'),
    skipAddingFilesFromTsConfig: true,
  })
  const files = entryFiles.map((file) => project.addSourceFileAtPath(file).compilerNode)
  const checker = project.getTypeChecker().compilerObject
  const found = new Set<string>()
  const visited = { passed: new Set<ts.Node>(), received: new Set<ts.Node>() }

  function visitSymbol(symbol: ts.Symbol, isPassed: boolean): void {
    const seen = isPassed ? visited.passed : visited.received
    const declaration = symbol.declarations?.[0]
    if (!isOurs(declaration) || symbol.name.startsWith('#') || seen.has(declaration)) return
    seen.add(declaration)
    if (isPassed && isWhole(nameOf(declaration).split('.')[0]!)) return
    if (isPassed && declaration.forEachChild(mapsToFunctions)) found.add(nameOf(declaration))
    visitType(checker.getTypeOfSymbol(symbol), isPassed, declaration, 0)
  }

  function visitType(type: ts.Type, isPassed: boolean, declaration: ts.Node, depth: number): void {
    const names = [type.aliasSymbol, type.getSymbol()].flatMap((symbol) => symbol?.name ?? [])
    if (depth > maxDepth || (isPassed && names.some(isWhole))) return
    const visit = (inner: ts.Type): void => visitType(inner, isPassed, declaration, depth + 1)
    if (type.isUnionOrIntersection()) return type.types.forEach(visit)
    if (type.flags & ts.TypeFlags.Instantiable) return visit(checker.getBaseConstraintOfType(type) ?? type)
    if (!(type.flags & ts.TypeFlags.Object)) return
    // Of a promise, an array or a map, only the elements matter.
    if (
      (type as ts.ObjectType).objectFlags & ts.ObjectFlags.Reference &&
      !isOurs(type.getSymbol()?.declarations?.[0])
    )
      return checker.getTypeArguments(type as ts.TypeReference).forEach(visit)
    for (const signature of [...type.getCallSignatures(), ...type.getConstructSignatures()]) {
      if (isPassed) found.add(nameOf(declaration))
      for (const parameter of signature.parameters) visitSymbol(parameter, !isPassed)
      visit(signature.getReturnType())
    }
    for (const property of type.getProperties()) visitSymbol(property, isPassed)
    for (const index of checker.getIndexInfosOfType(type)) visit(index.type)
  }

  for (const exported of files.flatMap((file) =>
    checker.getExportsOfModule(checker.getSymbolAtLocation(file)!),
  )) {
    const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported
    if (symbol.flags & ts.SymbolFlags.Value) visitSymbol(symbol, false)
  }
  return [...found].toSorted()
}

function isOurs(node: ts.Node | undefined): node is ts.Node {
  return node !== undefined && !node.getSourceFile().fileName.includes('/node_modules/')
}

/** The checker knows no members of a mapped type whose keys are generic, such as an entity's `evolve`. */
function mapsToFunctions(node: ts.Node): boolean {
  return ts.isMappedTypeNode(node) && node.type !== undefined && ts.isFunctionTypeNode(node.type)
}

function nameOf(declaration: ts.Node): string {
  const names: string[] = []
  for (let node = declaration; !ts.isSourceFile(node); node = node.parent) {
    const { name } = node as ts.NamedDeclaration
    if (name !== undefined && ts.isIdentifier(name)) names.unshift(name.text)
  }
  return names.slice(-2).join('.')
}
