import type { EtcdServers } from '@quorate/testkit/etcd'

/** Gives the user `service` access to the keys of the store `mine` only, and enables authentication. */
export async function addUsers({ ask }: EtcdServers): Promise<void> {
  const [from, to] = ['quorate/mine/', 'quorate/mine0'].map((key) => Buffer.from(key).toString('base64'))
  for (const name of ['root', 'service']) {
    await ask('auth/role/add', { name })
    await ask('auth/user/add', { name, password: 'secret' })
    await ask('auth/user/grant', { user: name, role: name })
  }
  await ask('auth/role/grant', { name: 'service', perm: { permType: 'READWRITE', key: from, range_end: to } })
  await ask('auth/enable', {})
}
