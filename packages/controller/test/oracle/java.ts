import { execFileSync } from 'node:child_process'
import { hash } from 'node:crypto'
import { cpSync, existsSync, readFileSync, renameSync, statSync } from 'node:fs'
import { homedir } from 'node:os'
import path from 'node:path'

const pom = path.join(import.meta.dirname, 'java', 'pom.xml')
/** A change of the dependencies gets a new directory. */
const cache = path.join(
  process.env['ORACLE_CACHE'] ?? path.join(homedir(), '.cache', 'quorate', 'oracle'),
  hash('sha256', readFileSync(pom)).slice(0, 8),
)

/** The class path of the release of Kafka that Quorate implements. The first call downloads it with Maven. */
export function oracleJars(): string {
  const jars = path.join(cache, 'jars')
  if (!existsSync(jars)) {
    cpSync(pom, path.join(cache, 'pom.xml'))
    const goal = ['-q', '-B', 'dependency:copy-dependencies', '-DoutputDirectory=incomplete']
    execFileSync('mvn', goal, { cwd: cache, stdio: ['ignore', 2, 2] })
    renameSync(path.join(cache, 'incomplete'), jars)
  }
  return path.join(jars, '*')
}

/**
 * Compiles a program that uses Kafka's classes. Jars and classes are kept outside of the repository. It needs Java 25 and, the
 * first time, Maven.
 *
 * @param files - the first is called like the program
 * @returns the class path
 */
export function compileJava(files: readonly string[]): string {
  const [jars, classes] = [oracleJars(), path.join(cache, 'classes')]
  const main = path.join(classes, `${path.basename(files[0]!, '.java')}.class`)
  if (!existsSync(main) || files.some((file) => statSync(file).mtimeMs > statSync(main).mtimeMs))
    execFileSync('javac', ['--release', '25', '-cp', jars, '-d', classes, ...files], { stdio: 'inherit' })
  return [jars, classes].join(path.delimiter)
}
