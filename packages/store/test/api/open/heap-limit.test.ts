import { execFileSync } from 'node:child_process'
import { totalmem } from 'node:os'
import t from 'tap'

const module = new URL('../../../src/api/open/heap-limit.ts', import.meta.url).href
const print = `import('${module}').then(({ oldSpaceBytes }) => console.log(oldSpaceBytes()))`
const inWorker = `new Worker(${JSON.stringify(print)}, { eval: true, execArgv: [] })`
const memory = Math.min(totalmem(), process.constrainedMemory() || Infinity) / 2 ** 20

for (const [name, flags, code, mebibytes] of [
  [
    'in a worker that does not see the flag',
    ['--max-old-space-size=128'],
    `const { Worker } = worker_threads; ${inWorker}`,
    128,
  ],
  ['as a percentage', ['--max-old-space-size-percentage=2'], print, memory / 50],
  [
    'as a percentage, which overrides a size',
    ['--max-old-space-size-percentage=2', '--max-old-space-size=65536'],
    print,
    memory / 50,
  ],
  ['beside a large young generation', ['--max-heap-size=448', '--max-semi-space-size=64'], print, 256],
  ['under Bun', [], `process.versions.bun = '1.5.0'; ${print}`, memory / 2],
] as const) {
  t.test(`the old space is found ${name}`, async (t) => {
    const env = { ...process.env, NODE_OPTIONS: '' }
    const found = Number(execFileSync(process.execPath, [...flags, '-e', code], { env })) / 2 ** 20
    t.ok(Math.abs(found - mebibytes) < 2, `${found} MiB, expected ${mebibytes}`)
  })
}
