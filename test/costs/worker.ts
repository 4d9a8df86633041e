/** The process that `measure` starts. It runs the programs on the packages of the checkout that holds this file. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { inspect } from 'node:util'
import { startVirtualTime } from '@quorate/testkit/virtual-time'
import type { Case, Run } from './costs.ts'
import { useFastDisk } from './fast-disk.ts'
import type { World } from './world.ts'

const scratch = process.argv[2]!
const cases: Case[] = JSON.parse(readFileSync(join(scratch, 'cases.json'), 'utf8'))
await useFastDisk()
const loop = await startVirtualTime({ eventMs: 0, startMs: Date.UTC(2026, 0) })

async function runProgram({ program, setting }: Case): Promise<Run> {
  const directory = mkdtempSync(join(scratch, 'run-'))
  const errors: unknown[] = []
  let world: World | undefined
  const fail = (error: unknown): void => void errors.push(error)
  const warn = ({ code, message }: NodeJS.ErrnoException): void => world?.signal(code ?? message)
  process.on('uncaughtException', fail).on('warning', warn)
  try {
    // An earlier release may lack what a program imports.
    const { run }: { run: (world: World) => Promise<void> } = await import(`./programs/${program}.ts`)
    const { World } = await import('./world.ts')
    await loop.runFromZero({ maxMs: 3_600_000, maxEvents: 2_000_000 }, async () => {
      world = new World(setting, directory)
      await run(world).catch(fail)
      await world.closeAll()
    })
  } catch (error) {
    fail(error)
  }
  process.off('uncaughtException', fail).off('warning', warn)
  rmSync(directory, { recursive: true, force: true })
  return {
    program,
    setting,
    steps: world?.steps ?? {},
    ...(errors.length > 0 && { failure: textOf(errors[0]) }),
  }
}

/** The message comes first, which it does not in the stack of a failed import. */
function textOf(error: unknown): string {
  return error instanceof SyntaxError ? String(error) : inspect(error)
}

const runs: Run[] = []
for (const each of cases) runs.push(await runProgram(each))
console.log(JSON.stringify(runs))
