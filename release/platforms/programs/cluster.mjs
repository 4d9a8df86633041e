// `node cluster.mjs PROGRAM PORT...` runs PROGRAM in one worker for each port.
import cluster from 'node:cluster'
import { pathToFileURL } from 'node:url'

const [program, ...ports] = process.argv.slice(2)
if (cluster.isPrimary) {
  for (const port of ports) cluster.fork({ PORT: port })
  cluster.on('exit', (_, code) => (process.exitCode ||= code))
} else {
  await import(pathToFileURL(program).href)
  // The channel to the primary would keep the example, which has no port, running.
  if (process.env.PORT === '0') cluster.worker.disconnect()
}
