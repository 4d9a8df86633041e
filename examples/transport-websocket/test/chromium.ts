import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { chromium } from 'playwright-core'

const executablePath = (process.env['PATH'] ?? '')
  .split(delimiter)
  .flatMap((folder) => ['chromium', 'chromium-browser', 'google-chrome'].map((name) => join(folder, name)))
  .find((file) => existsSync(file))
export const skip = executablePath === undefined && 'no Chromium is on the PATH: apt install chromium'
if (skip && process.env['QUORATE_REQUIRE_PROGRAMS'] === '1') throw new Error(skip)

export const launchChromium = () => chromium.launch({ executablePath: executablePath! })
