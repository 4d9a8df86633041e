/**
 * Dates the first section of a changelog, whose heading names `version`. That heading may omit a patch number of 0.
 *
 * @throws Error if the section is that of another version, has a date already, or lists no change
 */
export function releaseChanges(changelog: string, version: string, date: string): string {
  const [, named, change] = /^## (.*)\n+(?:### .*\n+)*([^#\s])?/m.exec(changelog) ?? []
  if (change === undefined || (named !== version && `${named}.0` !== version))
    throw new Error(`CHANGELOG.md must begin with the user-visible changes under "## ${version}"`)
  return changelog.replace(/^## .*/m, `## ${version}, ${date}`)
}
