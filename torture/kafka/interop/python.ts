import { hash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { buildOnce, buildStep, cache } from '../suites/suite.ts'

const interpreter = 'python3.15'
const requirements = join(import.meta.dirname, 'requirements.txt')

/** The interpreter of a virtual environment with kafka-python. The first call installs it. */
export function preparePython(): string {
  const root = join(cache, `${interpreter}-${hash('sha256', readFileSync(requirements)).slice(0, 8)}`)
  const python = join(root, 'bin', 'python')
  buildOnce(root, () => {
    buildStep(root, interpreter, '-m', 'venv', '.')
    buildStep(root, python, '-m', 'pip', 'install', '--requirement', requirements)
  })
  return python
}
