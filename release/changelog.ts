const unreleased = '## Unreleased\n'

/**
 * Puts the changes that wait under "Unreleased" under `version` and `date`, and leaves "Unreleased" empty above them.
 *
 * @throws Error if nothing waits there
 */
export function releaseChanges(changelog: string, version: string, date: string): string {
  const [before, after] = changelog.split(unreleased)
  if (before === undefined || after === undefined || !/^\n*(### .*\n+)*[^#\s]/.test(after)) {
    throw new Error('CHANGELOG.md has nothing under "Unreleased": describe the user-visible changes first')
  }
  return `${before}${unreleased}\n## ${version}, ${date}\n${after}`
}
