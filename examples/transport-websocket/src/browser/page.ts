// Runs in the browser: an in-memory observer that fetches and folds the log.
import { openStore } from '@quorate/store'
import { definition } from '../definition.ts'
import { browserTransport } from './browser-transport.ts'

declare const location: { readonly hash: string }
declare const document: { querySelector(selector: string): { textContent: string } }

const peers = (await (await fetch('/peers')).json()) as Record<number, string>
const store = await openStore(definition, { peers, transport: browserTransport(location.hash.slice(1)) })
for await (const { image, offset } of store.changes()) {
  const lines = Array.from(image.greetings, ({ name, text }) => `${name}: ${text}`)
  document.querySelector('pre').textContent = [`offset ${offset}`, ...lines].join('\n')
}
