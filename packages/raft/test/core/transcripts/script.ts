import type { CoreConfig } from '../../../src/core/config.ts'
import { formatLine, heading } from './lines.ts'
import { ScriptedCluster } from './scripted-cluster.ts'

/** What a verb is given: its words, and the cluster that the first verb of every script makes. */
interface Call {
  readonly words: readonly string[]
  readonly cluster: ScriptedCluster
}

const payload = { payload: new Uint8Array(1), attributes: 0, timestampMs: 0 }

/** What a script can say. README.md in this folder lists it. */
const verbs: Readonly<Record<string, (call: Call) => void>> = {
  timeout: ({ words, cluster }) => cluster.timeout(number(words[0])),
  wait: ({ words, cluster }) => cluster.wait(number(words[0])),
  tick: ({ words, cluster }) => cluster.step(number(words[0]), { type: 'tick' }),
  deliver: ({ words, cluster }) => void cluster.deliver(...link(words[0])),
  reverse: ({ words, cluster }) => cluster.reverse(...link(words[0])),
  lose: ({ words, cluster }) => cluster.fail('timeout', ...link(words[0])),
  refuse: ({ words, cluster }) => cluster.fail('refused', ...link(words[0])),
  write: ({ words, cluster }) => void cluster.finishWrites(number(words[0])),
  settle: ({ cluster }) => cluster.settle(),
  isolate: ({ words, cluster }) => cluster.isolate(words.map(number)),
  heal: ({ cluster }) => cluster.heal(),
  crash: ({ words, cluster }) => cluster.crash(number(words[0])),
  start: ({ words, cluster }) => cluster.start(number(words[0])),
  format: ({ words, cluster }) => cluster.format(number(words[0])),
  propose: ({ words, cluster }) =>
    cluster.step(number(words[0]), {
      type: 'propose',
      payload: { ...payload, count: number(words[1] ?? '1') },
    }),
  read: ({ words, cluster }) => cluster.step(number(words[0]), { type: 'read', readId: number(words[1]) }),
  transfer: ({ words, cluster }) =>
    cluster.step(number(words[0]), { type: 'transfer', to: number(words[1]) }),
  resign: ({ words, cluster }) => cluster.step(number(words[0]), { type: 'resign' }),
  status: ({ cluster }) => cluster.status(),
}

/** Plays a script: keeps comments, verbs and empty lines, and puts what happens in place of what stands there. */
export function play(script: string): string {
  let cluster: ScriptedCluster | undefined
  const played: string[] = []
  for (const line of script.split('\n')) {
    if (line.startsWith('#') || line === '') played.push(line)
    if (!line.startsWith('> ')) continue
    played.push(line)
    const isQuiet = line.startsWith('> quietly ')
    const [verb = '', ...words] = line
      .replace(/^> (quietly )?/, '')
      .trim()
      .split(/\s+/)
    if (verb === 'cluster' || verb === 'new-cluster') {
      cluster = makeCluster(words, verb === 'new-cluster')
      cluster.takeLines()
      played.push(heading)
    } else {
      const act = verbs[verb]
      if (act === undefined || cluster === undefined) throw new Error(`not understood: ${line}`)
      act({ words, cluster })
    }
    const lines = cluster.takeLines()
    if (!isQuiet) played.push(...lines.map(formatLine))
  }
  return played.join('\n')
}

/** `cluster 3 observer 101 lease 500`: voters 1 to 3, and what else there is. */
function makeCluster([voters, ...options]: readonly string[], isNew: boolean): ScriptedCluster {
  const ids = Array.from({ length: number(voters) }, (_, index) => index + 1)
  const observers: number[] = []
  const config: { -readonly [Name in keyof CoreConfig]?: CoreConfig[Name] } = {}
  for (let at = 0; at < options.length; at += 2) {
    const value = number(options[at + 1])
    if (options[at] === 'observer') observers.push(value)
    else if (options[at] === 'lease') config.readLease = { durationMs: value, maxClockDriftRatio: 0 }
    else if (options[at] === 'pipelined') config.pipelinesFetches = value === 1
    else throw new Error(`a cluster has no ${options[at]}`)
  }
  return new ScriptedCluster(ids, observers, config, isNew)
}

function number(word: string | undefined): number {
  const value = Number(word)
  if (word === undefined || !Number.isFinite(value)) throw new Error(`a number is wanted, not ${word}`)
  return value
}

/** `1>2`, or nothing for every link. */
function link(word: string | undefined): [number, number] {
  const [from, to] = (word ?? '').split('>')
  return word === undefined ? ([undefined, undefined] as never) : [number(from), number(to)]
}
