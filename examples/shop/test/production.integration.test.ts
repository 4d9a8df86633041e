import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { commandOutputs } from '@quorate/server'
import { openStore } from '@quorate/store'
import { eventually } from '@quorate/testkit'
import t from 'tap'
import { shop } from '../src/shop.ts'
import { fileOf, livez, readinessProbe, readyz, shopCluster } from './cluster.ts'
import { alertNames, isInstalled, startPrometheus } from './prometheus.ts'

const pages = ['docs/production.md', 'docs/recovery.md']
  .map((page) => readFileSync(fileOf(page), 'utf8'))
  .join('\n')
const documented = new Set(Array.from(pages.matchAll(/^ {4,}(quorate .*)$/gm), ([, line]) => line!))
const all = [1, 2, 3]

t.test(
  'an engineer does each job of the production guide',
  { skip: !isInstalled && 'prometheus is not installed' },
  async (t) => {
    const cwd = t.testdir()
    await using cluster = await shopCluster(cwd)
    await using prometheus = await startPrometheus(
      cwd,
      all.map((id) => cluster.addressOf(id, 'MONITOR_PORT')),
    )
    const { request, provider, monitor } = cluster
    const used = new Set<string>()
    /** Runs the line of the pages that starts with `start`, with real values for those of its example. */
    const run = async (start: string, values: Readonly<Record<string, unknown>> = {}) => {
      const line = documented.has(start) ? start : [...documented].find((each) => each.startsWith(start))!
      used.add(line)
      const filled = line.replaceAll(/\S+/g, (word) =>
        String(Object.hasOwn(values, word) ? values[word] : word),
      )
      const { code, stdout, stderr } = await cluster.shell(filled)
      if (code !== 0) throw new Error(`${filled}: ${stderr}`)
      return stdout
    }
    const status = async () =>
      commandOutputs['store status'].parse(
        JSON.parse((await cluster.shell('quorate store status --json')).stdout),
      )
    const payments = async () =>
      JSON.parse((await monitor(1, '/api/consumers?search=payments', 'admin')).body).data.consumers[0] as {
        position: number
        parked: number
        failure?: object
      }
    const voters = async () =>
      JSON.parse((await monitor(1, '/api/overview', 'admin')).body).data.members.filter(
        (one: { isVoter: boolean; ready?: boolean }) => one.isVoter && one.ready,
      ).length
    const order = (id: number, name: string) =>
      request(id, 'orders', { order: name, product: 'lamp', quantity: 1, cents: 500 })
    const stateOf = async (name: string, id = 1) => (await request(id, `orders/${name}`)).body.state
    const paid = (name: string) => eventually(`${name} is paid`, async () => (await stateOf(name)) === 'paid')
    const wipe = (ids: readonly number[]) =>
      ids.forEach((id) => rmSync(join(cwd, `shop-${id}`), { recursive: true }))
    /** A failed job leaves the cluster in an unknown state, so the later ones do not run. */
    const job = async (name: string, steps: () => Promise<unknown>) => {
      const startMs = performance.now()
      await steps()
      t.pass(`${name} (${Math.round((performance.now() - startMs) / 1_000)} s)`)
    }

    await job('deploy', async () => {
      cluster.start(all, {
        BOOTSTRAP_UNTIL: String(Math.round(Date.now() / 1_000) + 600),
        SLOW_COMMAND_MS: '1',
      })
      await cluster.ready(all)
      await request(1, 'deliveries', { product: 'lamp', quantity: 1_000_000 })
      for (const id of all) t.equal((await order(id, 'abc'[id - 1]!)).status, 200)
      await paid('c')
    })

    await job('trace a slow request, on the leader and on the followers', async () => {
      for (const id of all)
        await eventually('the node has logged it', () =>
          /"code":"STORE_COMMAND_SLOW","command":"order".*"waitingMs":\d+,"loadingMs":\d+,"executingMs":\d+,"committingMs":\d+/.test(
            cluster.logOf(id),
          ),
        )
    })

    await job('see who leads, events and rows', async () => {
      t.match(
        await run('quorate store status --wait'),
        /leader +yes[^]*one more node may stop[^]*report no problems/,
      )
      t.match(await run('quorate events'), /Ordered.*"order":"a".*\n.*Paid/)
      t.match(await run('quorate store rows'), /^revenue +sales +product +memory +1$/m)
      t.match(await run('quorate store rows revenue'), /^"lamp" +1500$/m)
    })

    await job('a caller without the right gets no row and no event', async () => {
      const lines = [
        'events',
        'store rows revenue --projection sales',
        'store backup stolen',
        'store consumers pause payments',
      ]
      for (const line of lines)
        t.match(
          await cluster.shell(`quorate ${line}`, 'monitor'),
          { code: 1, stdout: /^$/, stderr: /STORE_NOT_AUTHORIZED/ },
          line,
        )
      t.match(await cluster.shell(`quorate ${lines[1]}`, ''), {
        code: 1,
        stdout: /^$/,
        stderr: /RPC_NOT_AUTHENTICATED/,
      })
      t.match(await cluster.shell('quorate store backup stolen', 'support'), {
        code: 1,
        stderr: /STORE_NOT_AUTHORIZED/,
      })
      for (const path of ['/api/events', '/api/rows?table=revenue&projection=sales']) {
        const responses = []
        for (const user of [undefined, 'nobody', 'monitor', 'support'])
          responses.push(await monitor(2, path, user))
        t.same(
          responses.map(({ status: code, body }) => [code, body.includes('lamp')]),
          [
            [401, false],
            [401, false],
            [403, false],
            [200, true],
          ],
          path,
        )
      }
    })

    await job('a rolling deployment fails no request and raises no alert', async () => {
      await eventually(
        'all are scraped',
        async () => (await prometheus.query('quorate_store_ready == 1')).length === 3,
      )
      const [inService, failures, sinceMs] = [new Set(all), [] as unknown[], performance.now()]
      const over = new AbortController()
      let count = 0
      /** A quicker probe than the manifest's would take every node out during a slow change of leader. */
      const balance = async (id: number) => {
        for (let failed = 0; !over.signal.aborted; await delay(readinessProbe.periodSeconds * 1_000)) {
          failed = (await monitor(id, readyz)).status === 200 ? 0 : failed + 1
          if (failed === 0) inService.add(id)
          else if (failed >= readinessProbe.failureThreshold) inService.delete(id)
        }
      }
      const load = async () => {
        for (; !over.signal.aborted; await delay(100)) {
          const [id, name] = [[...inService][count % inService.size]!, `rolling-${count++}`]
          const { status: code, body } = await order(id, name).catch((error: unknown) => ({
            status: 0,
            body: error,
          }))
          if (code !== 200) failures.push({ id, code, body })
        }
      }
      const running = Promise.all([...all.map(balance), load(), load()])
      try {
        for (const id of all) {
          await run('quorate store status --wait')
          await cluster.stop([id], 'SIGTERM')
          t.equal(cluster.exitCodeOf(id), 0)
          cluster.start([id])
          await cluster.ready([id])
        }
      } finally {
        over.abort()
        await running
      }
      t.same(failures, [], `${count} requests`)
      const range = `[${Math.ceil((performance.now() - sinceMs) / 1_000)}s]`
      const raised = async (labels: string) =>
        (await prometheus.query(`last_over_time(ALERTS{${labels}}${range})`)).map(
          ({ alertname }) => alertname,
        )
      t.same(await raised('alertname=~"Store.*",alertstate="firing"'), [])
      t.same(
        await raised(
          'alertname=~"Store(Problem|Commands|Consumer|Events|Archive).*",code!="STORE_VOTER_AWAY"',
        ),
        [],
        'only the alerts about stopped nodes were pending',
      )
      await paid(`rolling-${count - 1}`)
    })

    await job('renew the certificate and a password', async () => {
      const fingerprint = await cluster.renew('another long password')
      for (const id of all)
        await eventually(`node ${id} uses both`, async () => {
          const response = await monitor(id, '/metrics', 'support')
          return response.status === 401 && response.fingerprint === fingerprint
        })
      t.match(await run('quorate store status'), /report no problems/)
    })

    await job('every panel of the dashboard has data', async () => {
      await order(1, 'panel')
      const { panels } = JSON.parse(readFileSync(fileOf('deploy/shop/dashboard.json'), 'utf8')) as {
        panels: { targets: { expr: string }[] }[]
      }
      for (const { expr } of panels.flatMap(({ targets }) => targets))
        await eventually(
          `${expr} has a series`,
          async () =>
            (await prometheus.query(expr.replaceAll('$job', 'shop').replaceAll('$__rate_interval', '1m')))
              .length > 0,
        )
    })

    await job('find a stuck consumer, park its event and replay it', async () => {
      provider.failing.add('stuck')
      for (const name of ['stuck', 'behind']) await order(2, name)
      await prometheus.fires('StoreConsumerLagging')
      t.match(
        await run('quorate store consumers'),
        /payments last failed at offset \d+.*the payment provider responded with 500/,
      )
      t.match(
        await run('quorate store consumers skip', { 1041: (await payments()).position }),
        /the event at offset \d+ is parked/,
      )
      await paid('behind')
      await prometheus.fires('StoreEventsParked')
      provider.failing.clear()
      await run('quorate store consumers replay')
      await paid('stuck')
    })

    await job('pause and rewind a consumer', async () => {
      await run('quorate store consumers pause')
      await prometheus.fires('StoreConsumerPaused')
      const { offset } = JSON.parse(
        (await cluster.shell('quorate events --tag order:behind --json')).stdout.split('\n')[0]!,
      ) as { offset: number }
      await run('quorate store consumers seek', { 1041: (await payments()).position, 1000: offset - 1 })
      await run('quorate store consumers resume')
      await eventually(
        'the handler has run again',
        () => provider.charged.filter((name) => name === 'behind').length > 1,
      )
      await order(1, 'after-seek')
      await paid('after-seek')
      t.same(provider.refunded, [], 'a paid order is not refunded')
    })

    await job('purge, back up and run a drill', async () => {
      t.match(await run('quorate store purge'), /the purge is complete/)
      const [checksum] = /checksum \w{64}/.exec(await run('quorate store backup'))!
      t.match(await run('quorate store verify'), checksum)
      t.match(await run('quorate store restore shop.backup'), /repeats their outside effects/)
      await using drill = await openStore(shop, { path: join(cwd, 'drill') })
      t.same(
        (await Array.fromAsync(drill.events({ tags: ['order:stuck'] }))).map(({ type }) => type),
        ['Ordered', 'Paid'],
      )
    })

    await job('replace a disk, grow to five and shrink', async () => {
      await cluster.stop([3])
      wipe([3])
      await prometheus.fires('StoreNodeDown', 'StoreNoSpareVoter')
      t.match(await cluster.shell('quorate store status --timeout 1'), {
        code: 1,
        stderr: /NO_SPARE_NODE.*node 3 is not ready/,
      })
      cluster.start([3, 4, 5])
      await eventually('five voters are ready', async () => (await voters()) === 5)
      for (const id of [5, 4]) {
        await run('quorate quorum remove-voter', { 5: id })
        await cluster.stop([id])
      }
      await eventually('three voters are left', async () => (await voters()) === 3)
    })

    await job('lose two nodes', async () => {
      await eventually('node 1 has everything', async () => (await stateOf('stuck')) === 'paid')
      await cluster.stop([2, 3])
      wipe([2, 3])
      const over = new AbortController()
      const failing = (async () => {
        while (!over.signal.aborted) await order(1, 'lost')
      })()
      await prometheus
        .fires('StoreNoLeader', 'StoreNodeNotReady', 'StoreProblem', 'StoreCommandsFailing')
        .finally(() => over.abort())
      await failing
      t.same([(await monitor(1, livez)).status, (await monitor(1, readyz)).status], [200, 503])
      t.match(await run('quorate store status'), /there is no leader[^]*gave no status[^]*node 1: STORE_/)
      t.match(await cluster.shell('quorate store consumers'), { code: 1, stderr: /^error STORE_NO_LEADER/ })
      t.match(
        (await cluster.shell('quorate store rows revenue --projection sales --allow-stale')).stdout,
        '"lamp"',
      )
      await cluster.stop([1])
      cluster.start([1], { MAINTENANCE: '1' })
      await eventually('node 1 is in maintenance', () => cluster.logOf(1).includes('MAINTENANCE lists'))
      t.equal((await monitor(1, livez)).status, 200)
      t.match(await run('quorate store recover'), /node 1 is now the only voter/)
      await cluster.stop([1], 'SIGTERM')
      cluster.start(all)
      await run('quorate store status --wait')
      await cluster.ready(all)
      t.equal(await stateOf('stuck', 3), 'paid')
    })

    let goodTime = ''
    await job('the bucket is away for a while', async () => {
      renameSync(join(cwd, 'site'), join(cwd, 'away'))
      writeFileSync(join(cwd, 'site'), '')
      await order(1, 'unarchived')
      await prometheus.fires('StoreArchiveLagging')
      rmSync(join(cwd, 'site'))
      renameSync(join(cwd, 'away'), join(cwd, 'site'))
      const archived = (offset: number) =>
        eventually(
          'the archive has caught up',
          async () =>
            JSON.parse((await monitor(1, '/api/overview', 'admin')).body).data.archive.offset >= offset,
        )
      await archived((await request(1, 'orders/unarchived')).body.offset!)
      await order(1, 'good')
      await paid('good')
      await delay(10)
      goodTime = new Date().toISOString()
      await delay(10)
      await order(1, 'wrong')
      await archived((await request(1, 'orders/wrong')).body.offset!)
    })

    await job('three empty volumes do not start an empty shop', async () => {
      await cluster.stop(all)
      wipe(all)
      cluster.start(all)
      await eventually('each reports a problem', async () =>
        (await status()).nodes.every((node) =>
          node.status!.problems.some(({ code }) => code === 'STORE_NO_LEADER'),
        ),
      )
      for (const id of all) {
        t.match(cluster.logOf(id), /the directory is empty/)
        t.same([(await monitor(id, livez)).status, (await monitor(id, readyz)).status], [200, 503])
      }
      t.equal((await order(1, 'nowhere')).status, 503)
    })

    await job('undo wrong writes', async () => {
      await cluster.stop(all)
      wipe(all)
      await prometheus.fires('StoreNotScraped')
      // The recovery has started a second lineage.
      const lineage = (await run('quorate store archive')).match(/^[0-9a-f]{12}(?! has a gap)/gm)!.at(-1)
      await run('quorate store restore --archive', {
        '2026-12-28T09:55:00Z': `${goodTime} --lineage=${lineage}`,
        'shop-1.shop-nodes:7001': cluster.addressOf(1, 'quorum'),
      })
      cluster.start(all)
      await cluster.ready(all)
      t.same(
        [await stateOf('good', 2), await stateOf('wrong', 3), (await order(3, 'after')).status],
        ['paid', 'unknown', 200],
      )
    })

    t.same(used, documented, 'every command of the pages has run')
    t.same(prometheus.fired, new Set(alertNames), 'every alert has fired')
  },
)
