import { plainFault } from '@quorate/store/internal'

/** The session sends `info` in the background, where no caller would get the error. @throws TypeError that names the field */
export function checkInfo(caller: string, info: unknown): void {
  const error = plainFault(info)
  if (error !== undefined)
    throw new TypeError(
      `${caller}: ${['info', ...error.path].join('.')}: ${error.message}; convert it to plain data`,
    )
}
