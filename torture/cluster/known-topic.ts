/** What there is of a topic; undefined: nothing. */
export type TopicState = { readonly partitions: number; readonly retentionMs?: string } | undefined

/** What a client had done to its topic, or read of it, and what it learned. */
export interface TopicCall {
  readonly does: 'create' | 'grow' | 'set' | 'delete' | 'read'
  readonly invokedMs: number
  readonly returnedMs: number
  /** `failed`: no leader was available, and the call was certainly not executed. */
  readonly outcome: 'done' | 'refused' | 'failed' | 'unknown'
  /** Why it was refused. */
  readonly code?: string
  /** What the topic is to become, or what was read. */
  readonly state: TopicState
}

/** What must never be seen. */
export interface Violation {
  readonly rule: 'lost' | 'twice' | 'refused and done' | 'unequal images' | 'not settled' | 'ended by itself'
  readonly what: string
  /** What there is to look at. */
  readonly calls?: readonly TopicCall[]
}

/** The errors of a change that was already executed. */
const doneBefore: Partial<Record<TopicCall['does'], string>> = {
  create: 'TOPIC_ALREADY_EXISTS',
  grow: 'INVALID_PARTITIONS',
  delete: 'UNKNOWN_TOPIC_OR_PARTITION',
}

/** A topic that one client alone changes, one call after the other, so that it is known how it must be. */
export class KnownTopic {
  readonly name: string
  readonly calls: TopicCall[] = []
  readonly violations: Violation[] = []
  /** More than one after a call with an unknown outcome, which may be executed at any time. */
  #possible: readonly TopicState[] = [undefined]

  constructor(name: string) {
    this.name = name
  }

  /** Whether it is known how it is. */
  get isCertain(): boolean {
    return this.#possible.length === 1
  }

  /** Its state, as far as it is known. */
  get state(): TopicState {
    return this.#possible[0]
  }

  /** A call returned. */
  returned(call: TopicCall): void {
    this.calls.push(call)
    const { does, outcome, code, state } = call
    if (outcome === 'refused' && code === doneBefore[does])
      return this.#broken('twice', `${does} was refused: ${code}`)
    if (outcome === 'refused' && code === 'UNKNOWN_TOPIC_OR_PARTITION')
      return this.#broken('lost', `${does} found no topic`)
    if (does === 'read') {
      if (outcome === 'done') this.check(state)
    } else if (outcome === 'done') this.#possible = [state]
    else if (outcome === 'unknown') this.#possible = [...this.#possible, state]
  }

  /** A client read `found`, which must include everything that was acknowledged. */
  check(found: TopicState): void {
    if (this.#possible.some((state) => isSame(state, found))) return
    const isLost = found === undefined || this.#possible.some((state) => state !== undefined)
    const expected = this.#possible.map(text).join(' or ')
    this.#broken(isLost ? 'lost' : 'refused and done', `${text(found)} instead of ${expected}`)
  }

  #broken(rule: Violation['rule'], what: string): void {
    this.violations.push({ rule, what: `${this.name}: ${what}`, calls: [...this.calls] })
  }
}

function isSame(one: TopicState, other: TopicState): boolean {
  return one?.partitions === other?.partitions && one?.retentionMs === other?.retentionMs
}

function text(state: TopicState): string {
  return state === undefined ? 'nothing' : `${state.partitions} partitions, retention.ms ${state.retentionMs}`
}
