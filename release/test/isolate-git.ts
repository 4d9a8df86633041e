import { devNull } from 'node:os'

/** Hides the user's configuration from the git commands of this process, because it may sign commits, run hooks or ignore files. */
export function isolateGit(): void {
  // A hook that runs the tests passes on the location of its repository.
  for (const name of Object.keys(process.env)) if (name.startsWith('GIT_')) delete process.env[name]
  const settings = { 'user.name': 'Test', 'user.email': 'test@example.org', 'core.excludesFile': devNull }
  Object.assign(process.env, { GIT_CONFIG_GLOBAL: devNull, GIT_CONFIG_NOSYSTEM: '1' })
  for (const [index, [key, value]] of Object.entries(settings).entries())
    Object.assign(process.env, {
      GIT_CONFIG_COUNT: String(index + 1),
      [`GIT_CONFIG_KEY_${index}`]: key,
      [`GIT_CONFIG_VALUE_${index}`]: value,
    })
}
