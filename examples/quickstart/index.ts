import { enableCompileCache, flushCompileCache } from 'node:module'

// The nodes run the modules that this process imports, and use the same cache. Without it, seven processes would compile each one.
enableCompileCache()
await import('@quorate/server/kafka')
const { main } = await import('./main.ts')
flushCompileCache()

process.exitCode = await main()
// After a failure, kafkajs would keep reconnecting to the stopped brokers.
process.stdout.write('', () => process.stderr.write('', () => process.exit()))
