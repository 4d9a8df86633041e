import { type FunctionComponent, render } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import type { Pages } from '../src/pages.ts'
import { Cluster } from './pages/cluster.tsx'
import { Group, Groups } from './pages/groups.tsx'
import { Diff, Log } from './pages/log.tsx'
import { Records } from './pages/records.tsx'
import { Partitions, Topics } from './pages/topics.tsx'
import { Notice, type PageProps } from './parts.tsx'
import { href, useRoute } from './route.ts'
import { useLive } from './use-live.ts'

const sections = [
  ['cluster', 'Cluster'],
  ['topics', 'Topics'],
  ['groups', 'Consumer groups'],
  ['log', 'Metadata log'],
] as const

type Section = (typeof sections)[number][0]

const pages: { readonly [Name in keyof Pages]: readonly [Section, FunctionComponent<PageProps<Name>>] } = {
  cluster: ['cluster', Cluster],
  topics: ['topics', Topics],
  partitions: ['topics', Partitions],
  records: ['topics', Records],
  groups: ['groups', Groups],
  group: ['groups', Group],
  log: ['log', Log],
  diff: ['log', Diff],
}

function Console() {
  const route = useRoute()
  const live = useLive(route)
  const main = useRef<HTMLElement>(null)
  const name = route.name as keyof Pages
  const [section, Page] = Object.hasOwn(pages, name) ? pages[name] : []
  // The previous rows stay while a search or another page of the same resource loads.
  const isCurrent =
    live.route?.name === name &&
    ['topic', 'partition', 'group'].every((key) => live.route?.query[key] === route.query[key])
  const error = isCurrent && live.error && <Notice severity="critical">{live.error.message}</Notice>
  useEffect(() => {
    document.title = `${sections.find(([one]) => one === section)?.[1] ?? 'Not found'} · Quorate`
    main.current?.focus({ preventScroll: true })
    scrollTo(0, 0)
  }, [name])
  return (
    <>
      <header>
        <a class="brand" href={href('cluster')}>
          <img src="assets/icon.svg" alt="" width={20} height={20} /> Quorate
        </a>
        <nav aria-label="Sections">
          {sections.map(([one, title], at) => (
            <a
              key={one}
              href={href(one)}
              aria-current={one === section ? 'page' : undefined}
              aria-keyshortcuts={String(at + 1)}
            >
              {title} <kbd aria-hidden="true">{at + 1}</kbd>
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
      <main ref={main} tabIndex={-1}>
        {live.isDisconnected && (
          <Notice severity="warning">
            This node is not responding, or your login has ended. The page is out of date. Retrying…
          </Notice>
        )}
        {Page ? (
          <Page query={route.query} data={(isCurrent ? live.data : undefined) as never} />
        ) : (
          <h1>Not found</h1>
        )}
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

addEventListener('keydown', (event) => {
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
})

render(<Console />, document.querySelector('#console')!)
