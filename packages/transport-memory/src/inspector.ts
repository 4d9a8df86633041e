import { FrameKind } from '@quorate/transport'

/** A frame that was sent. */
export interface SentFrame {
  readonly from: string
  readonly to: string
  readonly kind: FrameKind
  /** The id of the request that this frame is, responds to or cancels. */
  readonly id: number
  readonly frame: Uint8Array
}

/** What {@link Inspection} shows of a frame. */
export interface FrameLabel {
  /** The label of a frame's arrow; `undefined` omits the frame. `requestNames` labels RPC requests. */
  (sent: SentFrame): string | undefined
}

/** The frames that were sent during an inspection. */
export interface Inspection {
  /**
   * The frames so far as a Mermaid sequence diagram, in sending order: solid lines for requests, dashed lines for responses,
   * and a cross for a lost frame.
   */
  mermaid(): string
  /** Stops recording. Idempotent. */
  stop(): void
}

/** Options of {@link Inspection}. */
export interface InspectionOptions {
  /** Maximum number of frames to record. @default 1_000 */
  readonly maxFrames?: number
  /** @default the kind of the frame and its size */
  readonly label?: FrameLabel
}

interface Line {
  readonly from: string
  readonly to: string
  readonly kind: FrameKind
  readonly label: string
  lost: boolean
}

/** Reports sent frames to the active inspections. */
export class Inspector {
  readonly #watching = new Set<(sent: SentFrame) => (() => void) | undefined>()

  /** @returns a function to call if the frame is lost; nothing without an inspection */
  sent(sent: SentFrame): (() => void) | undefined {
    if (this.#watching.size === 0) return undefined
    const lost = Array.from(this.#watching, (watch) => watch(sent))
    return () => {
      for (const mark of lost) mark?.()
    }
  }

  inspect({ maxFrames = 1_000, label = sizeOf }: InspectionOptions): Inspection {
    const lines: Line[] = []
    const watch = (sent: SentFrame): (() => void) | undefined => {
      const text = lines.length < maxFrames ? label(sent) : undefined
      if (text === undefined) return undefined
      const line: Line = { from: sent.from, to: sent.to, kind: sent.kind, label: text, lost: false }
      lines.push(line)
      return () => {
        line.lost = true
      }
    }
    this.#watching.add(watch)
    return { mermaid: () => diagram(lines), stop: () => void this.#watching.delete(watch) }
  }
}

function sizeOf({ kind, frame }: SentFrame): string {
  const name = Object.entries(FrameKind).find(([, value]) => value === kind)?.[0] ?? ''
  return `${name}, ${frame.byteLength} bytes`
}

function diagram(lines: readonly Line[]): string {
  const hosts = new Map<string, string>()
  for (const { from, to } of lines)
    for (const host of [from, to]) if (!hosts.has(host)) hosts.set(host, `h${hosts.size + 1}`)
  return [
    'sequenceDiagram',
    ...Array.from(hosts, ([host, id]) => `  participant ${id} as ${plain(host)}`),
    ...lines.map(({ from, to, kind, label, lost }) => {
      const dashes = kind === FrameKind.response ? '--' : '-'
      return `  ${hosts.get(from)}${dashes}${lost ? 'x' : '>>'}${hosts.get(to)}: ${plain(label)}`
    }),
  ].join('\n')
}

/** Removes the characters that Mermaid would read as the end of a line or label. */
function plain(text: string): string {
  return text.replaceAll(/[;#\n\r]/g, ' ')
}
