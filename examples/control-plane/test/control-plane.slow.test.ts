import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { freeAddress } from '@quorate/base/testing'
import t from 'tap'

const source = (name: string): string => join(import.meta.dirname, '..', 'src', `${name}.ts`)

t.test('the definition and the worker have at most 50 lines, and no timer', async (t) => {
  const text = ['plane', 'worker'].map((name) => readFileSync(source(name), 'utf8')).join('')
  t.ok(text.trimEnd().split('\n').length <= 50)
  t.notMatch(text, /setTimeout|setInterval|every|heartbeat/)
})

t.test('the router finds every shard after a stop, a kill and the loss of a controller', async (t) => {
  const cwd = t.testdir()
  const peers = [await freeAddress(), await freeAddress(), await freeAddress()]
  const router = await freeAddress()
  const start = async (name: string, argument: string) => {
    const child = spawn(process.execPath, [source(name), argument, ...peers], {
      cwd,
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    t.teardown(() => child.kill('SIGKILL'))
    await once(child.stdout, 'data')
    return child
  }
  const shards = ['s1', 's2', 's3']
  /** Waits until exactly these workers serve the shards. @returns the tokens */
  const servedBy = async (workers: string): Promise<number[]> => {
    for (;;) {
      const responses = await Promise.all(shards.map((shard) => fetch(`http://${router}/${shard}`)))
      const bodies = await Promise.all(responses.map((response) => response.text()))
      const served = responses.every(({ ok }) => ok) ? bodies.map((body) => JSON.parse(body)) : []
      const names = new Set<string>(served.map(({ worker }) => worker))
      if ([...names].toSorted().join('') === workers) return served.map(({ token }) => token)
      await delay(50)
    }
  }

  const [controller] = await Promise.all(['1', '2', '3'].map((id) => start('controller', id)))
  const [a, b] = await Promise.all([
    ...['a', 'b', 'c'].map((id) => start('worker', id)),
    start('router', router.split(':')[1]!),
  ])
  t.equal((await fetch(`http://${router}/s1`)).status, 404)
  for (const shard of shards)
    t.equal((await fetch(`http://${router}/${shard}`, { method: 'PUT' })).status, 201)
  const first = await servedBy('abc')
  a.kill('SIGTERM')
  t.same(await once(a, 'exit'), [0, null])
  await servedBy('bc')
  controller!.kill('SIGKILL')
  b!.kill('SIGKILL')
  const last = await servedBy('c')
  t.ok(last.filter((token, index) => token > first[index]!).length >= 2, 'the shards of a and b have moved')
})
