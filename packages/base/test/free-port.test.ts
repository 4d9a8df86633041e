import { once } from 'node:events'
import { createServer } from 'node:net'
import t from 'tap'
import { freePort } from '../src/testing/index.ts'

t.test('no port is returned twice, even while unused, and each can be bound', async (t) => {
  const ports = new Set<number>()
  for (let i = 0; i < 400; i += 1) ports.add(await freePort())
  t.equal(ports.size, 400)
  for (const port of ports) {
    await using server = createServer().listen(port, '127.0.0.1')
    await once(server, 'listening')
  }
})
