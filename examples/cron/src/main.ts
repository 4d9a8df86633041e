/** Run three instances, with the arguments `1`, `2` and `3`. Each run of the job is printed by one of them. */
import { joinCluster } from '@quorate/coordination'
import { runCoordinator } from '@quorate/coordination/node-cron'
import { schedule, setRunCoordinator } from 'node-cron'

const id = Number(process.argv[2] ?? 1)
const plan = process.argv[3] ?? '* * * * *'
const peers = { 1: '127.0.0.1:7401', 2: '127.0.0.1:7402', 3: '127.0.0.1:7403' }

const cluster = await joinCluster({ path: `./data-${id}`, id, peers })
setRunCoordinator(runCoordinator(cluster))
const report = schedule(plan, ({ date }) => console.log(`${id} ran ${date.toISOString()}`), {
  name: 'report',
  distributed: true,
})

process.once('SIGTERM', () => {
  void report.destroy()
  void cluster.close()
})
