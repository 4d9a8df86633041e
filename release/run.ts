import { spawnSync } from 'node:child_process'

/**
 * Runs a program in `directory` and waits for it.
 *
 * @returns what it wrote to standard output
 * @throws Error with all that it wrote, if it did not exit with 0
 */
export function run(program: string, options: readonly string[], directory: string): string {
  // On Windows programs from packages are scripts of the shell.
  const shell = process.platform === 'win32'
  const { status, stdout, stderr, error } = spawnSync(program, options, {
    cwd: directory,
    // Callers parse the output.
    env: { ...process.env, FORCE_COLOR: undefined },
    encoding: 'utf8',
    maxBuffer: 64 * 1024 * 1024,
    shell,
  })
  if (status === 0) return stdout
  const command = [program, ...options].join(' ')
  throw new Error(`${command} failed in ${directory}\n${stdout}${stderr}`, { cause: error })
}
