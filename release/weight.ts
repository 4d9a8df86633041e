import { globSync, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { run } from './run.ts'

/** What a package costs a project that installs it and nothing else. */
export interface Weight {
  /** Itself and all that it brings along. */
  readonly packages: number
  readonly megabytes: number
  /** Milliseconds that importing it takes in a new process; the median of five. */
  readonly importMs: number
  /** Compiled addons, which need a build for each platform. */
  readonly addons: number
}

/** The size and import-time limits of the Raft package when it is installed alone. */
const limits: Readonly<Record<string, Weight>> = {
  '@quorate/raft': { packages: 3, megabytes: 4, importMs: 70, addons: 0 },
}

/** Weighs `name`, the only dependency of the project at `directory`. */
export function weigh(directory: string, name: string): Weight {
  const store = join(directory, 'node_modules', '.pnpm')
  const files = globSync('*/node_modules/**', { cwd: store, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
  const bytes = files.reduce((sum, file) => sum + statSync(file).size, 0)
  const times = Array.from({ length: 5 }, () => importMs(directory, name)).toSorted((a, b) => a - b)
  return {
    // A folder for each package, and the lockfile.
    packages: readdirSync(store).length - 1,
    megabytes: bytes / 1e6,
    importMs: times[2]!,
    addons: files.filter((file) => file.endsWith('.node')).length,
  }
}

/** What of `weight` is over the limits of the package, if it has any. */
export function excess(name: string, weight: Weight): string[] {
  return Object.entries(limits[name] ?? {})
    .filter(([what, limit]) => weight[what as keyof Weight] > limit)
    .map(([what, limit]) => `${name}: ${what} ${weight[what as keyof Weight]}, at most ${limit}`)
}

/** The weights as a Markdown table. */
export function weightTable(weights: ReadonlyMap<string, Weight>): string {
  const rows = [...weights].map(
    ([name, { packages, megabytes, importMs, addons }]) =>
      `| ${name} | ${packages} | ${megabytes.toFixed(1)} | ${importMs.toFixed(0)} | ${addons} |`,
  )
  return [
    '| Package | Packages installed | MB | Import, ms | Compiled addons |',
    '| --- | ---: | ---: | ---: | ---: |',
    ...rows,
  ].join('\n')
}

function importMs(directory: string, name: string): number {
  const program = `const start = performance.now(); await import('${name}'); console.log(performance.now() - start)`
  return Number(run(process.execPath, ['--input-type=module', '--eval', program], directory))
}
