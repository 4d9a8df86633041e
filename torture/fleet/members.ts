import { join } from 'node:path'
import { freePort } from '@quorate/base/testing'
import { type FaultProxy, Network, Program, startProxy } from '@quorate/testkit'
import type { EngineAddress } from '../store/engines.ts'
import type { MemberTask, Report, Seat } from './protocol.ts'

/** On PostgreSQL, every node can lead, and counts as a voter. */
export type Role = 'voter' | 'observer' | 'client'

/** A member's process, which can be started again. */
export interface Member {
  readonly id: number
  readonly name: string
  readonly role: Role
  readonly program: Program
  /** The proxy between it and PostgreSQL. */
  readonly database: FaultProxy | undefined
  /** According to its last report. */
  leads: boolean
}

/** Options of {@link Members.make}. */
export interface MembersOptions extends Pick<MemberTask, 'units' | 'sessionTimeoutMs'> {
  readonly roles: readonly Role[]
  readonly directory: string
  /** @default the voters keep the log */
  readonly engine: EngineAddress | undefined
  readonly onReport: (member: Member, report: Report) => void
  readonly onCrash: (member: Member) => void
}

const local = (port: number): string => `127.0.0.1:${port}`

/** The processes of a fleet. Every connection between them, and to PostgreSQL, passes through a proxy. */
export class Members implements AsyncDisposable {
  readonly all: Member[] = []
  readonly #network = new Network()

  /** Nothing runs yet. */
  static async make(options: MembersOptions): Promise<Members> {
    const members = new Members()
    const voters: Voter[] = []
    for (const [index, role] of options.roles.entries())
      if (role === 'voter')
        voters.push({ id: index + 1, port: await freePort(), clientPort: await freePort() })
    for (const [index, role] of options.roles.entries()) await members.#add(index + 1, role, voters, options)
    return members
  }

  async start(member: Member): Promise<void> {
    await this.#network.up(member.id)
    await member.program.start()
  }

  /** Holds all bytes between `member` and `other`, or between it and everything else. @returns a function that undoes the cut */
  cut(member: Member, other?: Member): () => void {
    const others = other === undefined ? this.all.map(({ id }) => id) : [other.id]
    const heals = [this.#network.cut([member.id], others), this.#network.cut(others, [member.id])]
    if (other === undefined && member.database !== undefined)
      heals.push(member.database.toServer.cut(), member.database.toClient.cut())
    return () => heals.forEach((heal) => heal())
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.all.map(({ program }) => program.kill('SIGKILL')))
    for (const { database } of this.all) database?.close()
    this.#network.close()
  }

  async #add(id: number, role: Role, voters: readonly Voter[], options: MembersOptions): Promise<void> {
    const { engine, units, sessionTimeoutMs, onReport, onCrash } = options
    const name = `${role}-${id}`
    const directory = join(options.directory, name)
    const dialed = voters.map((voter) => ({
      id: voter.id,
      port: engine !== undefined && role === 'client' ? voter.clientPort : voter.port,
    }))
    const routes: Record<string, string> = {}
    for (const to of dialed)
      if (to.id !== id) routes[local(to.port)] = this.#network.connect(id, to, await freePort())
    const addresses = dialed.map(({ port }) => local(port))
    let database: FaultProxy | undefined
    let seat: Seat
    if (role === 'client') {
      // Each client prefers another node.
      const first = id % addresses.length
      seat = { kind: 'client', peers: [...addresses.slice(first), ...addresses.slice(0, first)] }
    } else if (engine?.kind === 'postgresql') {
      const { port, clientPort } = voters.find((voter) => voter.id === id)!
      database = await startProxy({ path: join(engine.host, '.s.PGSQL.5432') })
      const proxied = { ...engine, host: '127.0.0.1', port: database.port }
      seat = { kind: 'engine', engine: proxied, listen: local(port), clientListen: local(clientPort) }
    } else {
      const peers = Object.fromEntries(voters.map((voter) => [voter.id, local(voter.port)]))
      seat = { kind: 'quorum', path: join(directory, 'data'), peers, ...(role === 'voter' && { id }) }
    }
    const task: MemberTask = { name, seat, routes, units, sessionTimeoutMs }
    const program = new Program({
      file: join(import.meta.dirname, 'member.ts'),
      args: [JSON.stringify(task)],
      directory,
      onMessage: (message) => {
        member.leads = program.isThere && (message as Report).leads
        onReport(member, message as Report)
      },
      onEnd: (byItself) => {
        member.leads = false
        this.#network.down(id)
        if (byItself) onCrash(member)
      },
    })
    const member: Member = { id, name, role, program, database, leads: false }
    this.all.push(member)
  }
}

interface Voter {
  readonly id: number
  readonly port: number
  /** Where clients connect if PostgreSQL keeps the log. */
  readonly clientPort: number
}
