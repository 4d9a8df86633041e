import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { chromium, type Page } from 'playwright-core'
import type { Test } from 'tap'

/** Set CONSOLE_SCREENSHOTS to a directory to get an image of every page at each width. */
const screenshots = process.env['CONSOLE_SCREENSHOTS']

export function launchBrowser() {
  const executablePath = (process.env['PATH'] ?? '')
    .split(delimiter)
    .map((folder) => join(folder, 'chromium'))
    .find((file) => existsSync(file))!
  return chromium.launch({ executablePath })
}

/** The text of each cell of the page's first table. */
export function cellsOf(page: Page): Promise<string[][]> {
  return page.evaluate(
    `[...document.querySelector('tbody')?.rows ?? []].map((row) => [...row.cells].map((cell) => cell.textContent))`,
  )
}

/** Checks that no part of the page is off the screen, and that no command is squeezed. */
export async function fitsEveryWidth(t: Test, page: Page, name: string): Promise<void> {
  const before = page.viewportSize()!
  for (const width of [375, 600, 1_280]) {
    await page.setViewportSize({ width, height: 760 })
    const misfits = await page.evaluate(`[
      ...[...document.querySelectorAll('html, .scroll, nav')].filter((each) => each.scrollWidth > each.clientWidth),
      ...[...document.querySelectorAll('.actions code')].filter((each) => each.getBoundingClientRect().width < 200),
    ].map((each) => each.tagName)`)
    t.same(misfits, [], `${name} fits ${width} px`)
    if (screenshots !== undefined) await page.screenshot({ path: join(screenshots, `${name}-${width}.png`) })
  }
  await page.setViewportSize(before)
}
