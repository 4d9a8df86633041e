// Checks the verdicts in framings.ts, and our own compressors, against Apache Kafka's Java consumer. Needs Java 25 and Maven.
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { compileJava } from '../../../controller/test/oracle/java.ts'
import { compressions, encodeBatch } from '../../src/index.ts'
import { framings } from './framings.ts'

const written = compressions.flatMap((compression) =>
  [10, 100_000, 10_000_000].map((bytes) => ({
    name: `${bytes} bytes in our ${compression}`,
    batch: encodeBatch([{ value: Buffer.alloc(bytes, 'value') }], { compression }),
    isRead: true,
  })),
)
const framed = Object.entries(framings).flatMap(([verdict, batches]) =>
  Object.entries(batches).map(([name, batch]) => ({ name, batch, isRead: verdict !== 'refused' })),
)
const samples = [...written, ...framed]
const classPath = compileJava([join(import.meta.dirname, 'BatchOracle.java')])
const input = samples.map(({ batch }) => batch.toString('base64')).join('\n')
const args = ['--enable-native-access=ALL-UNNAMED', '-cp', classPath, 'BatchOracle']
const verdicts = execFileSync('java', args, { input, encoding: 'utf8' }).split('\n')
const differing = samples.filter(({ isRead }, index) => verdicts[index] !== String(isRead))
for (const { name, isRead } of differing)
  console.log(`the Java consumer ${isRead ? 'cannot read' : 'reads'} ${name}`)
console.log(`${samples.length} batches, ${differing.length} differ`)
process.exitCode = differing.length === 0 ? 0 : 1
