// The broker that the fuzzer starts. It reports the errors in its log, and answers each message with its peak memory and longest pause.
import { monitorEventLoopDelay } from 'node:perf_hooks'
import { silentLogger } from '@quorate/base'
import { topicNamed } from '@quorate/controller/internal'
import { startKafka } from '../../../src/embedded/index.ts'
import { topic } from './samples.ts'

const problems: string[] = []
const error = (fields: object, message: string) =>
  void problems.push(`${message}: ${String((fields as { err?: Error }).err?.stack)}`)
const kafka = await startKafka({
  directory: process.argv[2]!,
  topics: [{ name: topic, partitions: 2 }, 'bystander'],
  sessionTimeoutMs: 30_000,
  settings: { autoCreateTopics: false, groupMinSessionTimeoutMs: 0, groupMaxSessionTimeoutMs: 100 },
  logger: { ...silentLogger, error },
})
const delays = monitorEventLoopDelay()
delays.enable()
process.on('message', () => {
  const peakBytes = process.resourceUsage().maxRSS * 1024
  process.send!({ problems: problems.splice(0), peakBytes, pauseMs: Math.round(delays.max / 1e6) })
  delays.reset()
})
process.on('disconnect', () => process.exit())
process.send!({ address: kafka.bootstrapServers[0], topicId: topicNamed(kafka.store.image, topic)!.topicId })
