import { writeFileSync } from 'node:fs'
import { errorCode, sleep, systemClock } from '@quorate/base'
import { controller } from '@quorate/controller'
import { makeAuthority } from '@quorate/testkit/authority'
import type { Transport } from '@quorate/transport'
import { tcp, type TlsCredentials, tlsFiles } from '@quorate/transport-tcp'
import t from 'tap'
import { openNode } from '../../src/index.ts'
import { freeAddresses } from './six-nodes.ts'
import { connectStore } from '../../../store/test/support/patient.ts'

t.test(
  'the certificate of a running cluster expires and is replaced, and no client loses its connection',
  async (t) => {
    const path = t.testdir()
    const authority = await makeAuthority()
    const files = { certificate: `${path}/crt`, key: `${path}/key`, authorities: `${path}/authority` }
    const install = (credentials: Required<Omit<TlsCredentials, 'passphrase'>>): void => {
      for (const name of ['certificate', 'key', 'authorities'] as const)
        writeFileSync(files[name], credentials[name])
    }
    const clients = tcp({ tls: { credentials: await authority.issue({ name: 'client' }) } })
    // OpenSSL reads the machine's clock, and no other.
    install(await authority.issue({ name: 'old', until: new Date(Date.now() + 12_000) }))
    const controllers = await freeAddresses(3)
    const nodes = await Promise.all(
      [1, 2, 3].map((id) =>
        openNode({
          path: `${path}/${id}`,
          id,
          clusterId: 'shop',
          roles: ['controller'],
          controllers,
          transport: tcp({ tls: { credentials: tlsFiles(files) } }),
        }),
      ),
    )
    t.teardown(() => Promise.all(nodes.map((node) => node.close())))
    await Promise.all(nodes.map((node) => node.ready()))

    let lost = 0
    const transport: Transport = {
      listen: (...given) => clients.listen(...given),
      async connect(...given) {
        const connection = await clients.connect(...given)
        void connection.closed.then(() => (lost += 1))
        return connection
      },
    }
    await using client = connectStore(controller, { peers: controllers, transport })
    let written = 0
    const meet = async (address: string): Promise<string | undefined> => {
      await using connection = await clients.connect(address)
      return connection.identity?.subject
    }
    const writeUntilNewClientsMeet = async (wanted: string): Promise<void> => {
      for (const address of Object.values(controllers)) {
        do {
          const ops = [{ key: 'producer_byte_rate', value: (written += 1) }]
          await client.execute.alterClientQuotas({
            entries: [{ entity: [{ entityType: 'user', entityName: 'a' }], ops }],
          })
          await sleep(systemClock, 50)
        } while ((await meet(address).catch(errorCode)) !== wanted)
      }
    }

    await writeUntilNewClientsMeet('TRANSPORT_UNTRUSTED')
    install(await authority.issue({ name: 'new' }))
    await writeUntilNewClientsMeet('CN=new,O=Example')
    t.equal(lost, 0)
    t.same((await client.execute.listQuotas()).quotas[0]?.values, { producer_byte_rate: written })
  },
)
