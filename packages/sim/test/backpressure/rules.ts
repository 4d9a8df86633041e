import type { PlantedBug } from '../../src/planted/planted-bug.ts'

/** The removal of one rule of backpressure, as an injected bug. */
export interface Rule extends PlantedBug {
  /** The test that fails without it: a file below `packages`, and a part of a title. @default a seed of the bursts */
  readonly test?: readonly [file: string, title: string]
}

const within =
  (name: NonNullable<PlantedBug['package']>, file: string) =>
  (rule: string, find: string, replace: string, test?: Rule['test']): Rule => ({
    name: rule,
    package: name,
    edits: [{ file, find, replace }],
    ...(test && { test }),
  })
const titled =
  (file: string) =>
  (title: string): NonNullable<Rule['test']> => [file, title]

const windows = within('store', 'node/leader/result-windows.ts')
const executor = within('store', 'node/leader/command-executor.ts')
const pending = within('store', 'node/leader/pending-commands.ts')
const held = within('store', 'node/leader/held-requests.ts')
const bundle = within('store', 'node/rpc/bundle-response.ts')
const deferred = within('store', 'client/calls/deferred-commands.ts')
const pace = within('store', 'node/events/read-pace.ts')
const turns = within('transport', 'backpressure/response-turns.ts')
const gate = within('transport', 'backpressure/connection-gate.ts')
const channel = within('transport', 'backpressure/channel-gate.ts')
const socket = within('transport-tcp', 'socket-gate.ts')
const connection = within('transport-tcp', 'server-connection.ts')

const ofWindows = titled('store/test/node/leader/result-windows.slow.test.ts')
const ofRoom = titled('store/test/node/leader/result-windows.test.ts')
const ofHeld = titled('store/test/node/leader/held-requests.test.ts')
const ofDeferred = titled('store/test/client/calls/deferred-commands.test.ts')
const ofResponses = titled('store/test/node/rpc/large-responses.slow.test.ts')
const ofChannel = titled('transport/test/backpressure/channel-gate.test.ts')
const ofSocket = titled('transport-tcp/test/connection-gate.slow.test.ts')

/** Every rule of deferral and of the gates. */
export const rules: readonly Rule[] = [
  // The leader's memory
  windows('defer the commands of a session without room', 'Math.min(sessionBytes, ', 'Math.min(Infinity, '),
  windows(
    'defer a command behind the deferred ones',
    'window.deferred.size === 0 && this.#hasRoom(window)',
    'this.#hasRoom(window)',
  ),
  windows('limit the results of all sessions', 'totalBytes - this.#bytes', 'Infinity'),
  windows('leave each session some room', 'Math.max(ownBytes, ', 'Math.max(1, ', ofRoom('hold all the room')),
  windows(
    'free the room of acknowledged calls',
    '    this.#acknowledge(window, acknowledged)\n',
    '',
    ofWindows('acknowledges them'),
  ),
  windows(
    'free the room of a silent session',
    'nowMs - other.askedMs >= limits.abandonedMs',
    'false',
    ofWindows('is silent'),
  ),
  windows(
    'count no result that is acknowledged already',
    'if (sequence >= window.acknowledged) return',
    'return',
    ofRoom('has timed out'),
  ),
  windows(
    'count a repeated result once',
    'this.#windows.set(id, window)\n    this.#free(window, sequence)',
    'this.#windows.set(id, window)',
    ofRoom('run twice'),
  ),
  windows(
    'drop a deferred command that is acknowledged',
    'waiting.request.sequence! < window.acknowledged',
    'false',
    ofWindows('acknowledges them'),
  ),
  windows(
    'log the acknowledgements that arrive meanwhile',
    'waiting.acknowledged = window.acknowledged',
    '',
    ofWindows('reach the log'),
  ),
  windows(
    'resume commands after the response has left',
    'this.#options.clock.setTimer(0, () => this.#drain(window))',
    'this.#drain(window)',
  ),
  executor(
    'free the room of a void execution',
    'if (!waiting.isOver) this.#results.voided(waiting.request)',
    '',
    ofWindows('has refused'),
  ),
  executor(
    'defer only behind a gate',
    'bundle?.mayWait !== true',
    'bundle === undefined',
    ofWindows('without a gate'),
  ),
  executor(
    'defer no heartbeat',
    'return declared?.withFetch !== true && !declared?.answerDelayMs',
    'return true',
  ),
  executor(
    'defer no built-in command',
    " || command[0] === '.') return false",
    ') return false',
    ofWindows('built-in'),
  ),
  executor(
    'defer no later step of a command',
    '!== true || hasRun ||',
    '!== true ||',
    ofWindows('later step'),
  ),
  executor(
    'count the result of a write several times',
    'this.#pending.limits.writtenWeight',
    '1',
    ofWindows('reach the log'),
  ),
  executor(
    "subtract a write's input",
    ' - (writes ? request.input.length : 0)',
    '',
    ofWindows('no more than their input'),
  ),
  executor(
    'release only a result that can be repeated',
    '!hasRun && !call.hasUsedMemory && request.options?.erase === undefined',
    'true',
    ofWindows('used a memory'),
  ),
  executor('let no repetition write', 'waiting.isRepetition && (', 'false && (', ofWindows('never writes')),
  pending('release sent results', 'sent.add(result)', '', ofWindows('never writes')),
  pending('forget ended commands with large results', 'this.#waiting.compact()', '', ofWindows('retains')),
  pending(
    'admit other callers beside deferred commands',
    ' && !this.#fitsBesideDeferred(waiting)',
    '',
    ofWindows('lock out no other'),
  ),
  pending(
    'limit the deferred commands of all sessions',
    'own > 0 && deferredCount',
    'false && deferredCount',
    ofWindows('all sessions'),
  ),
  // Requests for pending replies
  bundle(
    'return deferred commands when the results stand still',
    'undefined) this.#returnIfStalled()',
    'undefined) return',
  ),
  bundle(
    'hold a request while results move',
    'window.movedMs, returnedMs)',
    'returnedMs)',
    ofWindows('while its results move'),
  ),
  bundle(
    'hold a request after each return',
    'window.movedMs, returnedMs)',
    'window.movedMs)',
    ofWindows('hot loop'),
  ),
  bundle(
    'hold large inputs for longer',
    'minHoldMs + bytes / inputBytesPerMs',
    'minHoldMs',
    ofWindows('large input'),
  ),
  bundle('let large results wait at the gate', 'path === undefined || path.gate.isOpen', 'true'),
  bundle(
    'fit the results to the room',
    'if (this.#hasLarge) this.#fit()',
    '',
    ofWindows('its connection has room'),
  ),
  held(
    'hold a pending request for its number',
    'if (this.#bytes + bytes > this.#limits.totalBytes) return false',
    'return false',
    ofHeld('uploads the input'),
  ),
  held(
    'limit the held requests',
    'this.#bytes + bytes > this.#limits.totalBytes',
    'false',
    ofHeld('within a limit'),
  ),
  held(
    'drop a request that is not asked for',
    'this.#timer.arm(dueMs)\n    return true',
    'return true',
    ofHeld('unless it holds'),
  ),
  deferred(
    'ask again with the request that follows large results',
    'resultBytes >= this.#limits.resultsPerInput * this.#bytes',
    'false',
    ofDeferred('only when earlier results'),
  ),
  deferred(
    'ask again after the last result',
    'if (isLast || ',
    'if (',
    ofDeferred('the last of those results'),
  ),
  deferred(
    'wait for a request in flight',
    ' || (this.#requests > 0 && this.#sentAt === this.#resultBytes)',
    '',
    ofDeferred('only when earlier results'),
  ),
  deferred('ask ever more rarely', '2 * this.#waitMs', 'this.#waitMs', ofDeferred('ever more rarely')),
  deferred(
    'let large inputs wait longer',
    'this.#waitMs + inputWaitMs',
    'this.#waitMs',
    ofDeferred('megabytes'),
  ),
  within('store', 'client/calls/forwarder.ts')(
    'send a command that the leader lacks at once',
    ' && !lacksRequest',
    '',
    ofDeferred('leader lacks it'),
  ),
  within('store', 'client/calls/resends.ts')(
    'take no deferred call for lost',
    'isDeferred ? Infinity : ',
    '',
    ['store/test/client/resends.test.ts', 'deferred'],
  ),
  within('store', 'protocol/return-path.ts')(
    'name the leader after the waiting results',
    'path?.gate.holdsResults === true',
    'false',
    ofResponses('for lost'),
  ),
  // A connection's queue
  within('store', 'assembly/request-handler.ts')(
    'let reads wait at the gate',
    'path === undefined || path.gate.isOpen ||',
    'true ||',
  ),
  pace('let pages wait at the gate', 'while (gate.isBlocked)', 'while (false)', ofResponses('need no room')),
  pace('count a page before it is read', 'gate.count(expectedPageBytes)', 'undefined', [
    'store/test/node/events/read-pace.test.ts',
    'wake all',
  ]),
  within('store', 'node/rpc/sized-reads.ts')(
    'send a read whole if too many are half fetched',
    'path !== undefined &&',
    'false &&',
    ['store/test/node/rpc/sized-reads.slow.test.ts', 'displaces none'],
  ),
  turns('yield after some bytes', 'return this.#bytes < this.limits.bytesPerTurn', 'return true'),
  turns(
    'count a request that has waited',
    'this.count(this.limits.waitedRequestBytes)',
    '',
    ofSocket('in one turn'),
  ),
  gate(
    'send computed results first',
    'freesMemory ? this.#first : this.#others',
    'this.#others',
    ofSocket('a burst of reads'),
  ),
  gate('let no request pass those that wait', ' && this.waiting === 0', '', ofChannel('do not starve')),
  gate(
    'stop reading a socket with too many waiting requests',
    'return this.#turns.waiting >= maxWaiting',
    'return false',
    ofSocket('stops reading a'),
  ),
  within('transport', 'rpc/dispatcher.ts')(
    "count no waiting request toward the server's limit",
    '(responseGateOf(context.peer)?.waitingAtListener ?? 0)',
    '0',
    ofSocket('holds back neither'),
  ),
  socket("wait at a share of a socket's limit", 'queuedBytes > maxWriteQueueBytes * queueShare', 'false'),
  socket(
    "wait sooner while the listener's memory is scarce",
    'queuedBytes > ownBytes && buffered.isScarce',
    'false',
    ofSocket('scarce'),
  ),
  socket(
    'shrink responses while that memory is scarce',
    'buffered.isScarce ? Math.max',
    'false ? Math.max',
    ofSocket('fill a frame'),
  ),
  socket(
    "let large responses exceed a socket's limit",
    'this.#options.channel.allowsBacklog = true',
    '',
    ofSocket('wake together'),
  ),
  connection(
    'read a limited number of frames in a tick',
    'this.#framesInTick >= framesPerTick',
    'false',
    ofSocket('reuses its buffer'),
  ),
  connection(
    "count no waiting request toward a socket's limit",
    ' - (this.#gate?.waiting ?? 0)',
    '',
    ofSocket('holds back neither'),
  ),
  channel("wait at a share of a channel's limit", 'return this.#cancelPoll !== undefined', 'return false'),
  channel('give way to a count that stands still', 'stillMs < waitMs', 'true'),
  channel(
    'give way by an eighth of the room first',
    '** ++this.#step',
    '** (this.#step += 2)',
    ofChannel('never falls'),
  ),
  channel(
    'then give way by half of the room',
    '** ++this.#step',
    '** (this.#step += 1 + this.#step)',
    ofChannel('never falls'),
  ),
  channel('count no bytes in flight', '(this.#inFlight?.bytes ?? 0)', '0', ofChannel('in flight')),
  channel(
    'stay patient while the count falls',
    '(bytes < leastBytes ? 0 : stillMs)',
    'stillMs',
    ofChannel('shrinks slowly'),
  ),
  channel(
    'let small results fill most of the queue',
    'this.#lastResultBytes < this.limits.smallResultBytes',
    'false',
    ofChannel('small results'),
  ),
  channel('count the results of this tick', 'this.#builtBytes += bytes', '', ofChannel('small results')),
  channel(
    'hold a response of over half of the limit',
    '|| this.#held !== undefined)',
    '|| true)',
    ofChannel('does not fit'),
  ),
  channel(
    'limit the waiting requests of a channel',
    'this.waiting >= this.limits.maxChannelWaiting',
    'false',
    ofChannel('has too many'),
  ),
]
