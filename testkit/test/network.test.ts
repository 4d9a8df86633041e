import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import { freePort } from '@quorate/base/testing'
import t, { type Test } from 'tap'
import { Network } from '../src/index.ts'

/** Node 2 listens, and node 1 has a link there. */
async function makeLink(t: Test): Promise<{ network: Network; port: number; server: Server }> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const network = new Network()
  const target = { id: 2, port: (server.address() as AddressInfo).port }
  const address = network.connect(1, target, await freePort())
  t.equal(network.placeOf(address), `127.0.0.1:${target.port}`)
  t.teardown(() => {
    network.close()
    server.close()
  })
  await network.up(2)
  return { network, port: Number(address.split(':')[1]), server }
}

async function nextConnection(server: Server): Promise<Socket> {
  const [socket] = await once(server, 'connection')
  return socket as Socket
}

t.test(
  'what is sent over a cut link arrives when it is whole again, and the other direction goes on',
  async (t) => {
    const { network, port, server } = await makeLink(t)
    const near = connect(port, '127.0.0.1')
    const far = await nextConnection(server)
    let heard = ''
    far.on('data', (bytes) => (heard += String(bytes)))

    const heal = network.cut([1], [2])
    near.write('there')
    // Often enough for anything that was sent before to arrive.
    for (let count = 0; count < 20; count += 1) {
      far.write('back')
      t.equal(String((await once(near, 'data'))[0]), 'back')
    }
    t.equal(heard, '')
    heal()
    if (heard === '') await once(far, 'data')
    t.equal(heard, 'there')
    near.destroy()
    await once(far, 'close')
  },
)

t.test('nobody connects over a link that is cut in one direction', async (t) => {
  const { network, port, server } = await makeLink(t)
  const accepted: Socket[] = []
  server.on('connection', (socket) => accepted.push(socket))
  const heals = [network.cut([2], [1]), network.cut([2], [1])]
  const near = connect(port, '127.0.0.1')
  near.write('hello')
  await once(near, 'connect')
  // Others, who take no link, are let in meanwhile.
  for (let count = 1; count <= 20; count += 1) {
    connect((server.address() as AddressInfo).port, '127.0.0.1').unref()
    await nextConnection(server)
    t.equal(accepted.length, count)
  }
  heals[0]!()
  const late = nextConnection(server)
  heals[1]!()
  const [hello] = await once(await late, 'data')
  t.equal(String(hello), 'hello')
  near.destroy()
  for (const socket of accepted) socket.destroy()
})

t.test('who connects to a node that is not there is refused', async (t) => {
  const { network, port } = await makeLink(t)
  network.down(2)
  const [error] = await once(connect(port, '127.0.0.1'), 'error')
  t.equal((error as NodeJS.ErrnoException).code, 'ECONNREFUSED')
})
