// Virtual time.
import { AsyncLocalStorage } from 'node:async_hooks'
import { spawn } from 'node:child_process'
import { pbkdf2, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { cp, readFile, stat, writeFile } from 'node:fs/promises'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { setImmediate as nextTurn, setTimeout as delay } from 'node:timers/promises'
import { promisify } from 'node:util'
import { Worker } from 'node:worker_threads'
import { gzip } from 'node:zlib'
import { sleep, systemClock } from '@quorate/base'
import t, { type Test } from 'tap'

async function msOf(work: () => unknown): Promise<number> {
  const startMs = performance.now()
  await work()
  return Math.floor(performance.now() - startMs)
}

async function socketTo(t: Test, serve: (socket: Socket) => unknown): Promise<Socket> {
  const server = createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1')
  const [accepted] = await once(server, 'connection')
  server.close()
  serve(accepted)
  t.teardown(() => [socket, accepted].map((each) => each.destroy()))
  return socket
}

t.test('every clock jumps to the next timer', async (t) => {
  const read = () => [systemClock.now(), systemClock.wallTime(), Date.now(), new Date().getTime()]
  const before = read()
  await sleep(systemClock, 100_000)
  t.same(
    read().map((ms, index) => Math.round((ms - before[index]!) / 10)),
    [10_000, 10_000, 10_000, 10_000],
  )
  t.equal(await msOf(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 500)), 500)
})

t.test('timers fire in order, unless they are cleared or aborted', async (t) => {
  const fired: string[] = []
  const note = (name: string) => void fired.push(name)
  const refreshed = setTimeout(note, 20, 'refreshed')
  setTimeout(() => refreshed.refresh(), 15)
  const interval = setInterval(note, 30, 'interval')
  clearTimeout(setTimeout(note, 10, 'cleared'))
  setTimeout(note, 0, 'timeout')
  setTimeout(note, 2 ** 31, 'overflow')
  setImmediate(note, 'immediate')
  await t.rejects(delay(100, 0, { signal: AbortSignal.timeout(70) }), { cause: { name: 'TimeoutError' } })
  clearInterval(interval)
  t.same(fired, ['immediate', 'timeout', 'overflow', 'interval', 'refreshed', 'interval'])
})

t.test('a timer runs in the context that set it', async (t) => {
  const storage = new AsyncLocalStorage()
  const read = () => new Promise((resolve) => setTimeout(() => resolve(storage.getStore()), 5))
  t.same(await Promise.all([storage.run('a', read), storage.run('b', read)]), ['a', 'b'])
})

t.test('the thread pool and sockets take next to no time, although a timer waits', async (t) => {
  const path = t.testdir({ from: {} })
  const bytes = randomBytes(8_000_000)
  const socket = await socketTo(t, (accepted) => accepted.pipe(accepted))
  const works = {
    files: async () => {
      await writeFile(`${path}/from/file`, bytes)
      await cp(`${path}/from`, `${path}/to`, { recursive: true })
      await readFile(`${path}/to/file`)
    },
    compression: () => promisify(gzip)(bytes.subarray(0, 1_000_000)),
    'key derivation': () => promisify(pbkdf2)('secret', 'salt', 100_000, 32, 'sha256'),
    sockets: () => buffer(socket.end(bytes)),
  }
  using _ = setTimeout(() => undefined, 10_000)
  for (const [name, work] of Object.entries(works)) t.ok((await msOf(work)) < 1_000, name)
})

t.test('results arrive in the order in which their work began', async (t) => {
  const slow = promisify(pbkdf2)('secret', 'salt', 100_000, 32, 'sha256').then(() => 'first')
  t.equal(await Promise.race([slow, stat('.').then(() => 'second')]), 'first')
})

t.test('timers fire beside work that never pauses', async (t) => {
  const socket = await socketTo(t, (accepted) => accepted.pipe(accepted))
  for (const step of [nextTurn, () => stat('.'), () => (socket.write('x'), once(socket, 'data'))]) {
    let steps = 0
    for (const signal = AbortSignal.timeout(10); !signal.aborted && steps < 10_000; steps++) await step()
    t.ok(steps > 1 && steps < 10_000, `${steps} steps`)
  }
})

t.test('time passes while a peer does not read', async (t) => {
  const socket = await socketTo(t, () => undefined)
  socket.write(Buffer.alloc(32_000_000))
  await t.rejects(once(socket, 'drain', { signal: AbortSignal.timeout(10_000) }), { code: 'ABORT_ERR' })
})

t.test('child processes and workers are refused', async (t) => {
  t.throws(() => spawn(process.execPath, ['--version']), /needs the real clock/)
  t.throws(() => new Worker('', { eval: true }), /needs the real clock/)
})
