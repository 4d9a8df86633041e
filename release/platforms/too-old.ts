import { installAll } from '../empty-project.ts'
import type { PackedPackage } from '../pack.ts'
import { run } from '../run.ts'

/**
 * Imports each entry point in the project at `directory`.
 *
 * @param command - a Node.js that is too old, with its options
 * @returns a line for each import that does not fail with NODE_VERSION_UNSUPPORTED
 */
export function unrefused(
  directory: string,
  entryPoints: readonly string[],
  [node, ...options]: readonly [string, ...string[]],
): string[] {
  const refusing = entryPoints.filter((one) => !one.endsWith('/internal-node-version'))
  const program = `for (const name of ${JSON.stringify(refusing)}) {
    const error = await import(name).then(() => 'it loads', (error) => error)
    if (error.code !== 'NODE_VERSION_UNSUPPORTED') console.log(name + ' on ' + process.version + ': ' + error)
  }`
  return run(node, [...options, '--input-type=module', '--eval', program], directory)
    .split('\n')
    .filter(Boolean)
}

/**
 * Installs every package into a new project, and imports every entry point with each of `programs`.
 *
 * @returns a line that says what passed
 * @throws Error with the imports that are not refused
 */
export function checkRefusals(
  directory: string,
  packed: readonly PackedPackage[],
  programs: readonly string[],
): string {
  const entryPoints = installAll(directory, packed)
  const faults = programs.flatMap((node) => unrefused(directory, entryPoints, [node]))
  if (faults.length > 0) throw new Error(faults.join('\n'))
  return `every entry point refuses Node.js ${programs.map((node) => run(node, ['--version'], directory).trim()).join(', ')}`
}
