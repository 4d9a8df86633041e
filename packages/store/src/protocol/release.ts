/** The version of the packages, which `release/version.ts` writes here. An application's bundle has no package.json of ours to read it from. */
export const release: string = '0.14.0'
