import { Fragment } from 'preact'
import { useState } from 'preact/hooks'
import type { Action, Pages } from '../src/store/pages.ts'
import type { PropsOf } from './shared/parts.tsx'

export type PageProps<Name extends keyof Pages> = PropsOf<Pages[Name]>

export function duration(ms: number | undefined): string {
  if (ms === undefined) return '–'
  const units = [
    ['days', 86_400_000],
    ['h', 3_600_000],
    ['min', 60_000],
    ['s', 1_000],
  ] as const
  const [unit, size] = units.find(([, each]) => ms >= 2 * each) ?? ['ms', 1]
  return `${Math.round(ms / size)} ${unit}`
}

/** Text that comes from the application or its users. */
export function Plain({ text = '' }: { readonly text: string | undefined }) {
  return <bdi>{text}</bdi>
}

/** The console changes nothing. It shows the commands that do. */
export function Actions({ actions }: { readonly actions: readonly Action[] }) {
  const [copied, setCopied] = useState<string>()
  if (actions.length === 0) return null
  return (
    <div class="card actions" role="group" aria-label="Commands">
      {actions.map(({ title, command }) => (
        <Fragment key={title}>
          <bdi class="muted">{title}</bdi>
          <code>{command}</code>
          {/* Browsers have a clipboard only over HTTPS and on loopback. A click selects the command anyway. */}
          {isSecureContext ? (
            <button
              type="button"
              aria-label={`Copy: ${title}`}
              onClick={() => void navigator.clipboard.writeText(command).then(() => setCopied(command))}
            >
              {copied === command ? 'Copied' : 'Copy'}
            </button>
          ) : (
            <span />
          )}
        </Fragment>
      ))}
    </div>
  )
}
