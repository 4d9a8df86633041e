import { sep } from 'node:path'
import { isIntegration, isSlow } from './select.ts'

/** Whether a test file declares that it needs a fresh process, or mocks modules, which takes a loader. */
export function needsOwnProcess(source: string): boolean {
  return /^\/\/ Own process: \S/m.test(source) || source.includes('.mockImport')
}

/** Whether a test file declares that it runs in virtual time. */
export function usesVirtualTime(source: string): boolean {
  return /^\/\/ Virtual time\.$/m.test(source)
}

/** Long files have smaller groups, so that the run does not end with a single busy core. */
const maxGroupSizeOf = (file: string): number => (isIntegration(file) ? 5 : isSlow(file) ? 15 : 60)

/** Files of one package import the same modules. */
const packageOf = (file: string): string =>
  file.split(sep, /^(packages|examples)\b/.test(file) ? 2 : 1).join(sep)

/** The longest files start first: integration tests, and those outside the packages, which test whole programs. */
const rankOf = (file: string): number =>
  2 * Number(!isIntegration(file)) + Number(file.startsWith(`packages${sep}`))

/** Divides `files` among processes, in the order in which those start. There are at least `jobs` if there are as many files. */
export function groupsOf(
  files: readonly string[],
  jobs: number,
  sourceOf: (file: string) => string,
): string[][] {
  const kinds = Map.groupBy(files, (file) => {
    const source = sourceOf(file)
    return needsOwnProcess(source)
      ? file
      : `${packageOf(file)} ${maxGroupSizeOf(file)} ${usesVirtualTime(source)}`
  })
  const groups = [...kinds.values()].flatMap((kind) => {
    const maxSize = Math.min(maxGroupSizeOf(kind[0]!), Math.max(1, Math.floor(files.length / jobs)))
    const count = Math.ceil(kind.length / maxSize)
    const startOf = (index: number): number => Math.floor((index * kind.length) / count)
    return Array.from({ length: count }, (_, index) => kind.slice(startOf(index), startOf(index + 1)))
  })
  return groups.toSorted((a, b) => rankOf(a[0]!) - rankOf(b[0]!) || b.length - a.length)
}
