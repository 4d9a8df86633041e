import { join } from 'node:path'
import t from 'tap'
import { CallError, Process } from '../src/index.ts'
import type { Operations } from './served-child.ts'

type Child = Process<Operations, { readonly id: number; readonly version: number }>

const file = join(import.meta.dirname, 'served-child.ts')

t.test(
  'a restart changes a part of the task, and a caller that waits for it finds the process open',
  async (t) => {
    await using child: Child = new Process(file, t.testdir(), { task: { id: 1, version: 1 } })
    await child.start()
    await child.kill()
    await t.rejects(child.call('task'), { code: 'PROCESS_ENDED' })
    const task = child.running.then(() => child.call('task'))
    await child.restart({ version: 2 })
    t.same(await task, { id: 1, version: 2 })
  },
)

t.test('a call carries values and errors, and survives a pause of the process', async (t) => {
  await using child: Child = new Process(file, t.testdir(), {
    serialization: 'advanced',
    env: { GIVEN: 'yes' },
  })
  await child.start()
  t.equal(await child.call('variable', 'GIVEN'), 'yes')
  await t.rejects(child.call('reject'), { code: 'SOME_CODE', message: 'Error: refused' })
  await child.call('report')
  t.match(child.failures, [/in the background/])
  await child.kill('SIGSTOP')
  const echo = child.call('echo', Infinity)
  await child.kill('SIGCONT')
  t.equal(await echo, Infinity)
})

t.test('a process that ends fails its calls, and its exit quotes only its own output', async (t) => {
  await using child: Child = new Process(file, t.testdir())
  for (const message of ['Error: first', 'Error: second']) {
    await child.start()
    t.equal(child.exit, undefined)
    await t.rejects(child.call('crash', message), { code: 'PROCESS_ENDED' })
    t.same(child.exit, { code: 3, signal: null, said: message })
  }
})

t.test('a call that takes too long fails with a plain error', async (t) => {
  await using child: Child = new Process(file, t.testdir(), { callTimeoutMs: 250 })
  await child.start()
  const error = await child.call('hang').catch((thrown: unknown) => thrown)
  t.match(error, { message: 'no response in 250 ms' })
  t.notOk(error instanceof CallError)
})
