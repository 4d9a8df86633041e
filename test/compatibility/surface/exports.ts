import { join } from 'node:path'
import { Project, ts } from 'ts-morph'
import { entryPoints } from '../../support/entry-points.ts'
import type { Surface } from './surface.ts'

/** Reaches the options of a method: `.append`, its argument `(1)`, and that argument's `.signal`. */
const maxDepth = 3

/**
 * Every export of the checkout at `root`, with the paths that a program can reach from it: properties (`.close`),
 * arguments (`(0).path`), results (`().image`) and the members of string unions (`=LOG_CLOSED`).
 */
export function exportSurface(root: string): Surface {
  const project = new Project({
    tsConfigFilePath: join(root, 'tsconfig.base.json'),
    skipAddingFilesFromTsConfig: true,
  })
  const files = [...entryPoints(root)].map(
    ([name, file]) => [name, project.addSourceFileAtPath(file)] as const,
  )
  const checker = project.getTypeChecker().compilerObject
  const surface: Surface = {}
  for (const [name, file] of files) {
    surface[name] = []
    const module = checker.getSymbolAtLocation(file.compilerNode)
    for (const exported of module ? checker.getExportsOfModule(module) : []) {
      const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported
      const isTypeOnly = exported.declarations?.some(ts.isTypeOnlyExportDeclaration)
      if (symbol.flags & ts.SymbolFlags.Value && !isTypeOnly)
        surface[`${name} ${exported.name}`] = pathsOf(checker, checker.getTypeOfSymbol(symbol), maxDepth - 1)
      if (symbol.flags & ts.SymbolFlags.Type)
        surface[`${name} type ${exported.name}`] = pathsOf(
          checker,
          checker.getDeclaredTypeOfSymbol(symbol),
          maxDepth,
        )
    }
  }
  return surface
}

function pathsOf(checker: ts.TypeChecker, type: ts.Type, depth: number): string[] {
  if (depth === 0) return []
  if (type.isUnion()) return type.types.flatMap((member) => pathsOf(checker, member, depth))
  // Literals with spaces are help texts, which may be reworded.
  if (type.isStringLiteral()) return /\s/.test(type.value) ? [] : [`=${type.value}`]
  const below = (step: string, next: ts.Type, left = depth - 1): string[] =>
    ['', ...pathsOf(checker, next, left)].map((path) => step + path)
  const calls = [...type.getCallSignatures(), ...type.getConstructSignatures()].flatMap((signature) => {
    const result = signature.getReturnType()
    return signature.parameters
      .flatMap((parameter, index) => below(`(${index})`, checker.getTypeOfSymbol(parameter)))
      .concat(below('()', checker.getAwaitedType(result) ?? result))
  })
  const properties = type
    .getProperties()
    .filter(isPublic)
    .flatMap((property) => {
      const declared = checker.getTypeOfSymbol(property)
      // A program that passes no type argument gets the default.
      const next = ((declared.isTypeParameter() && declared.getDefault()) || declared).getNonNullableType()
      const isMethod = next.getCallSignatures().length > 0
      return below(`.${property.name}`, next, isMethod ? depth - 1 : Math.min(depth - 1, 1))
    })
  return [...calls, ...properties]
}

/** Excludes private fields, symbols, and members that a library declares. */
function isPublic({ name, declarations = [] }: ts.Symbol): boolean {
  const isOurs = declarations.some((node) => !node.getSourceFile().fileName.includes('/node_modules/'))
  return isOurs && !/^(#|__)/.test(name)
}
