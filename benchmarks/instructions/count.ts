import { once } from 'node:events'
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { ask, launch, nextMessage, outputOf, terminate } from '@quorate/testkit'
import { onCheckout } from '../report/checkout.ts'
import { paths } from './paths.ts'

/** Callgrind counts as Cachegrind does, but can begin after the warm-up, and can leave a function out. */
const valgrind = [
  'valgrind',
  '--quiet',
  '--tool=callgrind',
  '--instr-atstart=no',
  // A long process optimizes each function once, but that would be most of a short count.
  '--toggle-collect=v8::internal::Compiler::CompileOptimized*',
  '--collect-atstart=yes',
  // V8 tells Valgrind when it changes code.
  '--smc-check=stack',
]
const deterministic = ['--predictable', '--predictable-gc-schedule', '--hash-seed=1', '--random-seed=1']
/** A short run then has the code of a long one. One full collection more or less would change the count by a tenth. */
const settled = [
  '--no-maglev',
  '--invocation-count-for-turbofan=400',
  '--minimum-invocations-after-ic-update=50',
  '--initial-old-space-size=2048',
]

/** The instructions of all threads for each item of a path, on the packages of `checkout`. */
export async function count(name: string, checkout: string): Promise<number> {
  // In memory, because the wait for a disk changes the size of the batches.
  const directory = await mkdtemp('/dev/shm/quorate-instructions-')
  const report = join(directory, 'callgrind.out')
  const pipes = `--vgdb-prefix=${join(directory, 'vgdb')}`
  const node = [process.execPath, ...deterministic, ...settled, ...onCheckout(checkout)]
  const script = [join(import.meta.dirname, 'path-process.ts'), name, join(directory, 'store')]
  const child = launch([...valgrind, `--callgrind-out-file=${report}`, pipes, ...node, ...script], {
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    // It holds the sources without their types.
    env: { ...process.env, NODE_COMPILE_CACHE: join(import.meta.dirname, '..', 'node_modules', '.cache') },
  })
  const turn = (state: 'on' | 'off'): Promise<string> =>
    outputOf(['vgdb', pipes, `--pid=${child.pid}`, '--max-invoke-ms=0', 'instrumentation', state])
  try {
    await nextMessage(child)
    await turn('on')
    await ask(child)
    await turn('off')
    child.send('exit')
    await once(child, 'exit')
    const { sizes, items = 1 } = paths[name]!
    return Number(/^totals: (\d+)/m.exec(await readFile(report, 'latin1'))![1]) / sizes[1] / items
  } finally {
    await terminate(child)
    await rm(directory, { recursive: true })
  }
}
