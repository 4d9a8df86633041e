// Compares every message and version with Apache Kafka's client jar, byte for byte. Needs Java 25 and Maven.
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { seededRandom } from '@quorate/base/testing'
import { compileJava } from '../../../controller/test/oracle/java.ts'
import { messageCodecs, recordedFrames } from './message-codecs.ts'
import { type Definition, randomMessage } from './random-message.ts'

const { values: options } = parseArgs({
  options: {
    samples: { type: 'string', default: '50' },
    seed: { type: 'string', default: '1' },
    record: { type: 'boolean' },
  },
})
const classPath = compileJava([join(import.meta.dirname, 'WireOracle.java')])

function base64Buffers(this: Record<string, unknown>, key: string, value: unknown) {
  return Buffer.isBuffer(this[key]) ? this[key].toString('base64') : value
}

function askJar(tasks: readonly object[]) {
  const input = tasks.map((task) => JSON.stringify(task, base64Buffers)).join('\n')
  const args = ['-XX:TieredStopAtLevel=1', '-cp', classPath, 'WireOracle']
  return execFileSync('java', args, { input, encoding: 'utf8', maxBuffer: 2 ** 29 })
    .trim()
    .split('\n')
}

const random = seededRandom(Number(options.seed))
const definitions = askJar(messageCodecs).map((line) => JSON.parse(line) as Definition)
const samples = messageCodecs.flatMap((codec, index) =>
  Array.from({ length: options.record ? 1 : Number(options.samples) }, (_, sample) => ({
    ...codec,
    value: randomMessage(definitions[index]!, codec.version, random, sample % 10 === 9 ? 2_000 : 6),
  })),
)
const frames = askJar(samples)
const differing = samples.filter(({ encode, decode, value }, index) => {
  const frame = Buffer.from(frames[index]!, 'base64')
  return !frame.equals(encode(value)) || !frame.equals(encode(decode(frame)))
})
if (options.record)
  writeFileSync(
    recordedFrames,
    samples.map(({ name, version }, index) => `${name} ${version} ${frames[index]}\n`).join(''),
  )
for (const message of new Set(differing.map(({ name, version }) => `${name} v${version} differs`)))
  console.log(message)
console.log(`${messageCodecs.length} message versions, ${samples.length} frames, ${differing.length} differ`)
process.exitCode = differing.length === 0 ? 0 : 1
