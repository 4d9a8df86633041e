import type { SeededRandom } from '@quorate/base/testing'
import type { NodeId } from '@quorate/raft'
import type { ApplicationFactory, Client } from '../cluster/application.ts'
import { CommandHistory } from './command-history.ts'
import { CommittedChanges } from './committed-changes.ts'
import { EventModel } from './event-model.ts'
import { Rollout } from './rollout.ts'
import { StoreService } from './store-service.ts'

/** Real stores on the nodes, whose commands are called on any of them. */
export const stores: ApplicationFactory = (options) => {
  const { monitor, random } = options
  const rollout = new Rollout(random, monitor.reach)
  const services = new Map<NodeId, StoreService>()
  const history = new CommandHistory()
  const model = new EventModel()
  const committed = new CommittedChanges(monitor.reach, (change) => {
    history.onRecords(change.records, change.offset)
    rollout.onCommitted(change)
    model.onCommitted(change)
  })
  const shared = {
    ...options,
    history,
    rollout,
    committed,
    model,
    historyFrom: random.pick([0, 0, 0, 50, 100, 200, 400, Infinity]),
    answered: new Set<string>(),
  }
  return {
    start: (host) => {
      const service = new StoreService(host, shared)
      services.set(host.node.id, service)
      return service
    },
    missing: () =>
      [...services.values()]
        .map(({ isCurrent, streams }) => (isCurrent ? streams.missing : undefined))
        .find(Boolean),
    openClient: (random) => new StoreClient(random, () => [...services.values()]),
  }
}

/** Calls one command at a time, each on a random node. */
class StoreClient implements Client {
  readonly #random: SeededRandom
  readonly #services: () => readonly StoreService[]
  /** Where it waits for an answer, which does not come if the process dies. */
  #service: StoreService | undefined

  constructor(random: SeededRandom, services: () => readonly StoreService[]) {
    this.#random = random
    this.#services = services
  }

  step(): void {
    if (this.#service?.isCurrent) return
    const running = this.#services().filter(({ isCurrent }) => isCurrent)
    if (running.length === 0) return
    const service = this.#random.pick(running)
    this.#service = service
    service.callAny(this.#random.upTo(8), () => (this.#service = undefined))
  }
}
