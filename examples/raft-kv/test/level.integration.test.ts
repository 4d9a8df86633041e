import { join } from 'node:path'
import t from 'tap'
import { KeyValueClient } from '../client.ts'
import { findLeader, freeAddresses, NodeProcess } from '../cluster.ts'

t.test('on level, a voter joins, a follower forwards, and a result outlives its leader', async (t) => {
  const directory = t.testdir()
  const addresses = await freeAddresses([1, 2])
  const listed = new Map([...addresses].slice(0, 1))
  const first = new NodeProcess({
    id: 1,
    addresses: listed,
    directory: join(directory, '1'),
    flags: ['--level'],
  })
  const second = new NodeProcess({
    id: 2,
    addresses,
    directory: join(directory, '2'),
    flags: ['--level', '--join'],
  })
  const client = new KeyValueClient({ addresses: [first.http, second.http], callTimeoutMs: 60_000 })
  t.teardown(async () => {
    client.close()
    await Promise.all([first.kill('SIGKILL'), second.kill('SIGKILL')])
  })
  await Promise.all([first.start(), second.start()])
  const id = await client.openSession()
  const one = await client.increment('count', { id, sequence: 1 })
  t.has(one, { is: 'done', value: '1' })

  // A node that lists only itself adds no voter.
  listed.set(2, addresses.get(2)!)
  await first.kill('SIGTERM')
  await first.start()
  t.has(await client.get('count'), { value: '1' })

  const { raft: quorum, http } = addresses.get(2)!
  const voter = { id: 2, directoryId: (await second.status(60_000)).directoryId, endpoints: { quorum, http } }
  t.equal(
    (await fetch(`http://${first.http}/voters`, { method: 'POST', body: JSON.stringify(voter) })).status,
    200,
  )
  t.equal((await first.status(60_000)).voters.length, 2)

  const follower = (await findLeader([first, second])) === first ? second : first
  const post = (session: string) =>
    fetch(`http://${follower.http}/keys/count`, { method: 'POST', headers: { session }, redirect: 'manual' })
  let forwarded = await post(`${id}/2`)
  while (forwarded.status >= 500) forwarded = await post(`${id}/2`)
  t.strictSame([forwarded.status, await forwarded.text()], [200, '2'])
  t.equal((await post('first')).status, 400)

  await first.kill('SIGKILL')
  await first.start()
  t.strictSame(await client.increment('count', { id, sequence: 1 }), one)
  t.has(await client.increment('count', { id, sequence: 9 }), { is: 'unknown' })
  t.has(await client.get('count'), { value: '2' })
  t.equal(first.output, 'resuming the state on disk\n'.repeat(2))
})
