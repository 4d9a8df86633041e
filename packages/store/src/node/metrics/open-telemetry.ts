import type { TracingChannel } from 'node:diagnostics_channel'
import { errorCode } from '@quorate/base'
import { commandChannel, type CommandTrace, handlerChannel } from '../../client/calls/traces.ts'

type Attributes = Record<string, number | string>

interface Span {
  setAttributes(attributes: Attributes): unknown
  setStatus(status: { code: number }): unknown
  end(): void
}

/** The part of the module `@opentelemetry/api` that {@link openTelemetryTraces} uses. */
export interface OpenTelemetryApi {
  readonly ROOT_CONTEXT: unknown
  readonly context: { bind<Target>(context: any, target: Target): Target }
  readonly propagation: { extract(context: any, carrier: unknown): unknown }
  readonly trace: {
    getTracer(name: string): { startSpan(name: string, options: any, context?: any): Span }
    getSpanContext(context: any): unknown
    setSpan(context: any, span: any): unknown
  }
}

type Ended = Pick<CommandTrace, 'nodeId' | 'refusal' | 'times'> & { readonly error?: unknown }

/** The numbers of OpenTelemetry's `SpanKind` and `SpanStatusCode`. */
const client = 2
const consumer = 4
const failed = 2
/** The most links of a span, which is the default limit of the OpenTelemetry SDK. */
const maxLinks = 128

/**
 * Records a span for each command and each call of a consumer's handler, of every store and client in this process.
 *
 * A command's span is a child of the active span, and has its times as attributes. A handler's span starts a trace, is active while the
 * handler runs, and links to the span whose context is in the `metadata` of each event. Spans have no inputs, results or error messages.
 *
 *     import * as api from '@opentelemetry/api'
 *     openTelemetryTraces(api)
 *
 * @returns a function that stops it
 */
export function openTelemetryTraces(api: OpenTelemetryApi): () => void {
  const { ROOT_CONTEXT: root, context, propagation, trace } = api
  const tracer = trace.getTracer('quorate')
  const stops = [
    subscribe(commandChannel.tracing, ({ command }) =>
      tracer.startSpan(`execute ${command}`, {
        kind: client,
        attributes: { 'db.system.name': 'quorate', 'quorate.command': command },
      }),
    ),
    subscribe(handlerChannel.tracing, (message) => {
      const { consumer: name, events } = message
      const links = events
        .slice(0, maxLinks)
        .map(({ metadata }) => ({ context: trace.getSpanContext(propagation.extract(root, metadata)) }))
        .filter((link) => link.context !== undefined)
      const attributes = {
        'messaging.system': 'quorate',
        'quorate.consumer': name,
        'quorate.offset': events[0]?.offset,
        'quorate.events': events.length,
      }
      const span = tracer.startSpan(`process ${name}`, { kind: consumer, links, attributes }, root)
      message.run = context.bind(trace.setSpan(root, span), message.run)
      return span
    }),
  ]
  return () => stops.forEach((stop) => stop())
}

function subscribe<Message extends Ended>(
  channel: TracingChannel<Message, Message>,
  start: (message: Message) => Span,
): () => void {
  const spans = new WeakMap<Message, Span>()
  const onStart = (message: unknown): void => void spans.set(message as Message, start(message as Message))
  const onEnd = (message: unknown): void => end(spans.get(message as Message), message as Message)
  channel.start.subscribe(onStart)
  channel.asyncEnd.subscribe(onEnd)
  return () => {
    channel.start.unsubscribe(onStart)
    channel.asyncEnd.unsubscribe(onEnd)
  }
}

/** @param span - undefined if the call began before the subscription */
function end(span: Span | undefined, message: Ended): void {
  const { nodeId, refusal, times = {}, error } = message
  const attributes: Attributes = { ...(nodeId !== undefined && { 'quorate.node_id': nodeId }) }
  for (const [name, ms] of Object.entries<number>(times))
    attributes[`quorate.${name.replace(/Ms$/, '_ms')}`] = ms
  // A refusal is a result of the command, so it does not mark the span as failed.
  if (refusal !== undefined) attributes['quorate.refusal'] = refusal
  else if ('error' in message) {
    attributes['error.type'] = errorCode(error) ?? '_OTHER'
    span?.setStatus({ code: failed })
  }
  span?.setAttributes(attributes)
  span?.end()
}
