import { chmodSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { sales } from '@quorate/example-shop/shop'
import { restoreStore } from '@quorate/store'
import { startProxy } from '@quorate/testkit'
import { startPostgresql } from '@quorate/testkit/postgresql'
import { startSeaweedFs } from '@quorate/testkit/seaweedfs'
import type { CampaignOptions } from '../campaign/options.ts'
import { seededRandom } from '../random.ts'
import type { Context, Outcome } from '../runner/campaign.ts'
import { booksOf } from './books.ts'
import { Customers } from './customers.ts'
import { serviceOf } from './definition.ts'
import { loseSite, takeBucketAway } from './disasters.ts'
import { faults } from './faults.ts'
import { Machine } from './machine.ts'
import { ordersPerSecond, takeMailAway } from './mail-outage.ts'
import { Monitor } from './monitor.ts'
import { Providers } from './providers.ts'

interface ServiceOptions extends Omit<CampaignOptions, 'nodes'>, Context {
  /** The only fault is an outage of the services that the handlers call. @default false */
  readonly hasMailOutage?: boolean
}

/** Runs a shop that uses every feature of the store on three processes, and applies one fault after another. */
export async function runService({
  minutes,
  log,
  seed,
  directory,
  report,
  hasMailOutage = false,
}: ServiceOptions): Promise<Outcome> {
  const [startMs, random, isQuorum] = [performance.now(), seededRandom(seed), log === 'quorum']
  const tell = (what: string): void =>
    report(`${Math.round((performance.now() - startMs) / 1_000)} s: ${what}`)
  const violations: string[] = []
  const violate = (what: string): void => {
    violations.push(what)
    tell(`violation: ${what}`)
  }
  // PostgreSQL does not run as root.
  chmodSync(directory, 0o755)
  await using server = isQuorum ? undefined : await startPostgresql(directory, [])
  await using s3 = await startSeaweedFs(directory)
  await using proxy = await startProxy({ host: '127.0.0.1', port: s3.port })
  const bucket = { url: s3.url.replace(`:${s3.port}`, `:${proxy.port}`), credentials: s3.credentials }
  await using providers = new Providers()
  const url = hasMailOutage ? await providers.listen() : undefined
  const site = { directory, hosts: {}, bucket, database: server?.connection, providers: url }
  const machines = [1, 2, 3].map((id) => new Machine(id, site))
  const monitor = new Monitor(machines, violate)
  const customers = new Customers(machines, seededRandom(random.seed()), violate)
  const counts = Object.fromEntries(Object.keys(faults).map((name) => [name, 0]))
  const injectFaults = async (): Promise<void> => {
    for (let due: string[] = []; performance.now() - startMs < minutes * 60_000;) {
      await delay(random.between(1_000, 6_000))
      if (due.length === 0) due = Object.keys(faults)
      const name = due.splice(random.between(0, due.length - 1), 1)[0]!
      const leader = machines[(await monitor.statuses()).findIndex((status) => status?.role === 'leader')]
      const victim = (random.chance(50) && leader) || random.pick(machines)
      tell(`${name}, node ${victim.id}${victim === leader ? ', the leader' : ''}`)
      monitor.expected = faults[name]!.explains
      await faults[name]!.inject({ machines, victim, isQuorum, monitor, random })
      await monitor.healthy()
      monitor.expected = []
      counts[name]! += 1
    }
    tell('the bucket is away')
    await takeBucketAway(proxy, monitor)
  }
  let outage: Record<string, number> = {}
  let lostMs = NaN
  try {
    for (const machine of machines) await machine.move()
    await Promise.all(machines.map((machine) => machine.start()))
    await monitor.healthy()
    void monitor.run()
    await customers.start(directory, hasMailOutage ? ordersPerSecond : undefined)
    if (hasMailOutage) {
      tell('the mail service is away')
      outage = await takeMailAway({ machines, monitor, customers, providers, violate }, minutes)
    } else await injectFaults()
    await customers.stop()
    await monitor.healthy()
    for (const { id, process } of machines)
      for (const difference of [...customers.differences(await process.call('books'))].slice(0, 5))
        violate(`on node ${id}, ${difference}`)
    await checkBackup(customers, machines[0]!.version, violate)
    if (!hasMailOutage) lostMs = await loseSite(machines, site, violate)
  } catch (error) {
    violate(String(error))
  } finally {
    monitor.stop()
    await Promise.all(machines.map((machine) => machine.close()))
  }
  for (const { id, process } of machines)
    for (const failure of process.failures) violate(`node ${id}: ${failure}`)
  const figures = {
    ...(hasMailOutage ? outage : counts),
    ...customers.counts,
    'purges and sheddings seen': monitor.copies,
    'longest pause of writes (ms)': customers.longestPauseMs,
    'longest recovery (ms)': monitor.longestRecoveryMs,
    ...(!hasMailOutage && { 'writes lost with the site (ms)': lostMs }),
  }
  return { figures, violations }
}

async function checkBackup(
  { lastBackup }: Customers,
  version: number,
  violate: (what: string) => void,
): Promise<void> {
  if (lastBackup === undefined) return
  const { file, orders } = lastBackup
  await using store = await restoreStore(serviceOf(version), file, { path: `${file}-restored` })
  const books = await booksOf(store, await store.project(sales))
  const lost = Array.from({ length: orders }, (_, order) => order).filter((order) => !(order in books.orders))
  if (lost.length > 0) violate(`the last backup lacks ${lost.length} orders, from ${lost[0]}`)
}
