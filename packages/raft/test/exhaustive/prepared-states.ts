import { type MakeCore, type Message, type NodeEvent, NodeModel } from './node-model.ts'

/** A state just before a decision that matters. From empty disks, a search would need millions of states to get there. */
export interface PreparedState {
  /** The log on the disk of each node, as epochs by offset. */
  readonly logs: readonly (readonly number[])[]
  /** What earlier leaders have committed. */
  readonly committed: readonly number[]
  /** What happens after the nodes have started on these disks. */
  readonly play?: (cluster: PreparedCluster) => void
}

/** The starting points of the search. */
export const preparedStates = {
  'empty disks': { logs: [[], [], []], committed: [] },
  'two candidates in one epoch': {
    logs: [[], [], []],
    committed: [],
    play(cluster) {
      cluster.stand(1, 3)
      cluster.stand(2, 3)
    },
  },
  'a node with a shorter log stands': {
    logs: [[1, 1], [1, 1], [1]],
    committed: [1, 1],
    play: (cluster) => cluster.timeOut(3, 1),
  },
  // Figure 8 of the Raft paper: node 3 can still be elected, and overwrite the record of epoch 1.
  'a new leader inherits a record that a later epoch contradicts': {
    logs: [[1], [1], [2]],
    committed: [],
    play: (cluster) => cluster.elect(1, 2),
  },
  'a new leader has a follower with a divergent log': {
    logs: [
      [1, 3],
      [1, 3],
      [1, 2, 2],
    ],
    committed: [1, 3],
    play: (cluster) => cluster.elect(1, 3),
  },
} satisfies Record<string, PreparedState>

/** Three nodes that a script brings into a prepared state. */
export class PreparedCluster {
  readonly nodes: readonly NodeModel[]
  /** The messages on their way. */
  messages: Message[] = []
  readonly #makeCore: MakeCore

  constructor({ logs, play }: PreparedState, makeCore: MakeCore) {
    this.#makeCore = makeCore
    const epoch = Math.max(0, ...logs.flat())
    this.nodes = logs.map((log, index) => NodeModel.create(index + 1, makeCore, log, epoch))
    play?.(this)
  }

  /** Node `id` asks for pre-votes. Only its request to `voter` stays on its way. */
  timeOut(id: number, voter: number): void {
    this.#perform(id, { type: 'time passes' }, voter)
  }

  /** Node `id` gets the pre-vote of `voter`, and asks it for its vote. */
  stand(id: number, voter: number): void {
    this.timeOut(id, voter)
    this.#exchange(id, voter)
  }

  /** Node `id` gets the vote of `voter`, and announces its epoch to it. The voter's first fetch stays on its way. */
  elect(id: number, voter: number): void {
    this.stand(id, voter)
    this.#exchange(id, voter)
    this.#exchange(id, voter)
  }

  /** Delivers the request of node `id` to `peer`, and its response. */
  #exchange(id: number, peer: number): void {
    for (const [from, to, kind] of [
      [id, peer, 'request'],
      [peer, id, 'response'],
    ] as const) {
      const message = this.messages.find((each) => each.from === from && each.to === to && kind in each.body)
      if (message === undefined) throw new Error(`the script expects a message from ${from} to ${to}`)
      this.messages = this.messages.filter((each) => each !== message)
      this.#perform(to, { type: 'deliver', message }, from)
    }
  }

  /** Lets `event` happen to node `id`, and its disk finish. Its requests to any other node than `peer` are lost. */
  #perform(id: number, event: NodeEvent, peer: number): void {
    const node = this.nodes[id - 1]!
    const said = node.perform(event, this.#makeCore)
    while (node.pending.length > 0) said.push(...node.perform({ type: 'disk writes' }, this.#makeCore))
    for (const message of said) {
      if (message.to === peer) this.messages.push(message)
      else this.#perform(id, { type: 'lose', message }, peer)
    }
  }
}
