import { type FunctionComponent, render } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import { Notice, type PropsOf } from './parts.tsx'
import { escapeAllText } from './plain-text.ts'
import { href, useRoute } from './route.ts'
import { useLive } from './use-live.ts'

/** The pages of a console, whose data has the types of `Pages`. */
interface Site<Pages> {
  /** The tabs, each with its first page. The first tab is the home page. */
  readonly sections: readonly (readonly [name: string, title: string])[]
  readonly pages: {
    readonly [Name in keyof Pages]: readonly [section: string, FunctionComponent<PropsOf<Pages[Name]>>]
  }
  /** The parameters that select what a page is about. */
  readonly subjectKeys: readonly string[]
}

type AnySite = Site<Record<string, unknown>>

/** Shows a console in the page. */
export function start<Pages>(site: Site<Pages>): void {
  escapeAllText()
  addEventListener('keydown', (event) => onKey(event, site.sections))
  render(<Console {...(site as unknown as AnySite)} />, document.querySelector('#console')!)
}

function Console({ sections, pages, subjectKeys }: AnySite) {
  const home = sections[0]![0]
  const route = useRoute(home)
  const live = useLive(route)
  const main = useRef<HTMLElement>(null)
  const { name } = route
  const [section, Page] = Object.hasOwn(pages, name) ? pages[name]! : []
  // The previous rows stay while a search or another page of the same resource loads.
  const isCurrent =
    live.route?.name === name && subjectKeys.every((key) => live.route?.query[key] === route.query[key])
  const error = isCurrent && live.error && <Notice severity="critical">{live.error.message}</Notice>
  useEffect(() => {
    document.title = `${sections.find(([one]) => one === section)?.[1] ?? 'Not found'} · Quorate`
    main.current?.focus({ preventScroll: true })
  }, [name])
  const address = href(name, route.query)
  useEffect(() => scrollTo(0, 0), [address])
  const isStale =
    live.isDisconnected || live.route === undefined || href(live.route.name, live.route.query) !== address
  return (
    <>
      <header>
        <a class="brand" href={href(home)}>
          <img src="assets/icon.svg" alt="" width={20} height={20} /> Quorate
        </a>
        <nav aria-label="Sections">
          {sections.map(([one, title], at) => (
            <a
              key={one}
              href={href(one)}
              aria-current={one === section ? 'page' : undefined}
              aria-keyshortcuts={String(at + 1)}
              title={`Shortcut: press ${at + 1}`}
            >
              {title}
            </a>
          ))}
        </nav>
        <span class="muted principal" title={live.session?.principal ?? undefined}>
          {live.session?.principal}
        </span>
        <span role="status" class={`badge ${live.isDisconnected ? 'critical' : 'good'}`}>
          {live.isDisconnected
            ? 'Disconnected'
            : live.session
              ? `Live from node ${live.session.nodeId}`
              : 'Connecting'}
        </span>
        <ThemeButton />
      </header>
      {live.isDisconnected && (
        <div class="pinned">
          <Notice severity="warning">
            This node is not responding, or your login has ended. The page is out of date. Retrying…
          </Notice>
        </div>
      )}
      <main ref={main} tabIndex={-1} aria-busy={isStale}>
        {Page ? <Page query={route.query} data={isCurrent ? live.data : undefined} /> : <h1>Not found</h1>}
        {error}
      </main>
    </>
  )
}

function ThemeButton() {
  const [theme, setTheme] = useState(
    () =>
      localStorage.getItem('theme') ??
      (matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light'),
  )
  const other = theme === 'dark' ? 'light' : 'dark'
  document.documentElement.dataset['theme'] = theme
  const toggle = () => {
    localStorage.setItem('theme', other)
    setTheme(other)
  }
  return (
    <button type="button" onClick={toggle}>
      {other === 'dark' ? 'Dark theme' : 'Light theme'}
    </button>
  )
}

function onKey(event: KeyboardEvent, sections: Site<unknown>['sections']): void {
  const { key, target, altKey, ctrlKey, metaKey } = event
  if (target instanceof HTMLInputElement) {
    if (key === 'Escape') document.querySelector('main')?.focus()
    return
  }
  if (altKey || ctrlKey || metaKey) return
  const section = sections[Number(key) - 1]
  if (section) location.hash = href(section[0])
  else if (key === '/') document.querySelector('input')?.focus()
  else if (key === 'j' || key === 'k') {
    const links = [...document.querySelectorAll<HTMLElement>('tbody td:first-child a')]
    links[Math.max(0, links.indexOf(target as HTMLElement) + (key === 'j' ? 1 : -1))]?.focus()
  } else return
  event.preventDefault()
}
