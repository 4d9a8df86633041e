/** What a run can be found to break. Numbers in docs/testing.md. */
export type Rule =
  | 'one leader an epoch'
  | 'an epoch is led by one process'
  | 'epochs never fall'
  | 'one vote an epoch'
  | 'a vote is durable before it is sent'
  | 'an epoch is durable before it is sent'
  | 'votes go to logs that are not behind'
  | 'only durable batches are acknowledged'
  | 'log matching'
  | 'leader completeness'
  | 'state machine safety'
  | 'state hash'
  | 'a commit is durable on a majority'
  | 'a leader commits its own epoch first'
  | 'high watermarks never fall'
  | 'nothing committed is cut'
  | 'what is known to be committed is written along'
  | 'nobody begins a second quorum beside a log'
  | 'a log outlives the quorum that lost its disks'
  | 'a node follows no leader of another quorum'
  | 'a snapshot is of what is committed'
  | 'a snapshot replaces nothing that is committed'
  | 'a leader never installs a snapshot'
  | 'a log begins before the end of a snapshot'
  | 'applied in order'
  | 'leadership is told after the past'
  | 'damage is never served'
  | 'acknowledged appends stay'
  | 'what is acknowledged is committed'
  | 'every proposal has an outcome'
  | 'sessions go on where they were'
  | 'appends in real-time order'
  | 'reads see what was acknowledged'
  | 'a fetch is served in its own epoch'
  | 'only a leader serves fetches'
  | 'one place a record'
  | 'refused and lost appends are absent'
  | 'a node stops only for its disk'
  | 'no node says what cannot be true'
  | 'a counter gives each number once'
  | 'a large change is seen whole'
  | 'nothing is written that a member cannot fold'
  | 'older programs hand on what they do not know'
  | 'the past can be read again'
  | 'one voter at a time'
  | 'a set of voters is committed before the next'
  | 'the newest voters in the log are in effect'
  | 'a leader has the votes of a majority'
  | 'only who was asked votes'
  | 'a removed leader gives up'
  | 'a leader whose disk stalls gives up'
  | 'a leader without a quorum gives up'
  | 'a leader with a quorum stays'
  | 'a healed majority makes progress'
  | 'time goes on'
  | 'a lock has no more holders than it may'
  | 'tokens grow from holder to holder'
  | 'no work begins after its signal'
  | 'who acts has its place'
  | 'a session outlives what hangs on it'
  | 'who lives and is heard keeps its session'
  | 'the dead hold nothing for long'
  | 'what nobody wants is given back'
  | 'a run is claimed once'
  | 'revisions grow'
  | 'a watch misses nothing'
  | 'a fenced broker leads nothing'
  | 'a lost disk counts for nothing'
  | 'who is cut off serves nobody'

/** A run broke a rule: the run is over, its seed is worth keeping. */
export class Violation extends Error {
  override readonly name = 'Violation'
  readonly rule: Rule

  constructor(rule: Rule, what: string, options?: ErrorOptions) {
    super(`${rule}: ${what}`, options)
    this.rule = rule
  }
}

/** Throws a {@link Violation} of `rule` unless `condition` holds. `what` is only called then. */
export function check(condition: boolean, rule: Rule, what: () => string): asserts condition {
  if (!condition) throw new Violation(rule, what())
}
