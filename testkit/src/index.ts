export { type GuideProject, guideProject } from './guide-project.ts'
export { type LaggingTransport, laggingTransport } from './lagging-transport.ts'
export { Network, type Place } from './network.ts'
export {
  ask,
  childNodeOptions,
  launch,
  nextMessage,
  nodeFor,
  outputOf,
  startChild,
  terminate,
} from './process.ts'
export { Program, type ProgramOptions } from './program.ts'
export { type FaultProxy, startProxy } from './proxy.ts'
export { type AnyOperations, readTask, reportFailure, serve } from './serve.ts'
export { CallError, Process } from './served-process.ts'
export { SharedLink } from './shared-link.ts'
export { drawText, textOfBytes } from './text.ts'
export { eventually, until } from './until.ts'
export { wordsOf } from './words.ts'
