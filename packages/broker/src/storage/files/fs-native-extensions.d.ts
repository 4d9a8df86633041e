declare module 'fs-native-extensions' {
  /** Locks the whole file behind `fd` for this open file, alone unless `shared`; `false` if another open file holds it. */
  export function tryLock(fd: number, options?: { readonly shared?: boolean }): boolean
}
