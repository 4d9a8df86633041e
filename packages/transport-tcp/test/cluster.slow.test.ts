import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execFileSync } from 'node:child_process'
import t from 'tap'

const program = `
  import cluster from 'node:cluster'
  import { once } from 'node:events'
  if (cluster.isPrimary) {
    const workers = [cluster.fork(), cluster.fork()]
    console.log(JSON.stringify((await Promise.all(workers.map((worker) => once(worker, 'message')))).map(([address]) => address)))
    for (const worker of workers) worker.kill()
  } else {
    const { tcp } = await import('${new URL('../src/index.ts', import.meta.url).href}')
    process.send((await tcp().listen('127.0.0.1:0', () => undefined)).address)
  }`

t.test('each worker of a node:cluster gets a free port of its own', async (t) => {
  const file = join(t.testdir(), 'cluster.mjs')
  writeFileSync(file, program)
  const [first, second] = JSON.parse(execFileSync(process.execPath, [file], { env: {}, encoding: 'utf8' }))
  t.not(first, second)
})
