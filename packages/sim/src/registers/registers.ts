import { seededRandom } from '@quorate/base/testing'
import type { NodeId } from '@quorate/raft'
import { AppendHistory } from '../checks/appends.ts'
import type { ApplicationFactory } from '../cluster/application.ts'
import { drawForm } from './machine-form.ts'
import { RegisterService } from './register-service.ts'
import { SessionClient } from './session-client.ts'

/**
 * Registers, written and read: the simplest application that shows what Raft lost, repeated, or put out of order. Every value
 * is written once.
 */
export const registers: ApplicationFactory = (options) => {
  const history = new AppendHistory()
  const form = drawForm(seededRandom(options.seed + 0xf0e3), options.fetchTimeoutMs)
  const services = new Map<NodeId, RegisterService>()
  return {
    outlastsFaults: true,
    start: (host) => {
      const service = new RegisterService(host, options, history, form)
      services.set(host.node.id, service)
      return service
    },
    openClient: (random) => {
      const leaders = (): RegisterService[] => [...services.values()].filter((service) => service.leads)
      return new SessionClient({ random, monitor: options.monitor, history, leaders })
    },
  }
}
