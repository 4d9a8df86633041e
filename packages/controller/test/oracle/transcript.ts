import { readFileSync, writeFileSync } from 'node:fs'
import { gunzipSync, gzipSync } from 'node:zlib'
import { Comparison } from './comparison.ts'
import type { KafkaAnswer, Line } from './kafka.ts'

/** What Kafka's controller was asked, and all it did then. */
export interface Exchange {
  readonly line: Line
  readonly answers: readonly KafkaAnswer[]
}

/** Keeps a sequence, that tests need no Java: a line of JSON for each exchange, compressed. */
export function keep(file: string, exchanges: readonly Exchange[]): void {
  const lines = exchanges.map((exchange) => JSON.stringify(exchange, withoutConfigs))
  writeFileSync(file, gzipSync(lines.join('\n'), { level: 9 }))
}

/** Each new topic comes with all its configs, which are not compared. */
function withoutConfigs(name: string, value: unknown): unknown {
  const isTopics =
    name === 'configs' &&
    Array.isArray(value) &&
    value.length > 2 &&
    'configSource' in value[0] &&
    !('synonyms' in value[0])
  return isTopics ? [] : value
}

/**
 * Asks ours what Kafka's controller was asked.
 *
 * @returns how each part of it went
 * @throws if that differs
 */
export function replay(file: string, partitionsInTurn: number): readonly string[] {
  const [first, ...rest] = gunzipSync(readFileSync(file))
    .toString()
    .split('\n')
    .map((line) => JSON.parse(line) as Exchange)
  const comparison = new Comparison(first!.line, first!.answers[0]!, partitionsInTurn)
  return rest.flatMap(({ line, answers }) => comparison.step(line, answers))
}
