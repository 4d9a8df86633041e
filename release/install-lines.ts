import type { PackedPackage } from './pack.ts'

/** The packages `names` and those of ours that they need, each once. */
export function withDependencies<Package extends Pick<PackedPackage, 'manifest'>>(
  names: readonly string[],
  packages: readonly Package[],
): Package[] {
  const needed = new Set(names)
  const found: Package[] = []
  for (const next of needed) {
    const one = packages.find(({ manifest }) => manifest.name === next)
    if (one === undefined) continue
    found.push(one)
    for (const dependency of Object.keys(one.manifest.dependencies ?? {})) needed.add(dependency)
  }
  return found
}

/** The dependencies that have install scripts. None needs its script: they ship binaries, or only print advice. */
export const deniedBuilds = ['classic-level', 'msgpackr-extract', 'protobufjs'] as const

/** How to install the packages `names` from tarballs, with nothing that they do not need. */
export function installLines(names: readonly string[], packed: readonly PackedPackage[]): string {
  const needed = withDependencies(names, packed)
  const quoted = needed.map(({ filename }) => (/^[\w./:-]+$/.test(filename) ? filename : `"${filename}"`))
  return [
    '# With npm:',
    `npm install ${quoted.join(' ')}`,
    '',
    '# With pnpm, add this to pnpm-workspace.yaml:',
    'overrides:',
    ...needed.map((one) => `  ${JSON.stringify(one.name)}: ${JSON.stringify(`file:${one.filename}`)}`),
    'allowBuilds:',
    ...deniedBuilds.map((dependency) => `  ${dependency}: false`),
    '',
    '# and run:',
    `pnpm add ${quoted.slice(0, new Set(names).size).join(' ')}`,
  ].join('\n')
}
