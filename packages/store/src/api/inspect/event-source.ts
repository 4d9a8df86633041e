import type { PageSource } from '../../protocol/history/pages.ts'

/** The events of a store whose definition is unknown. */
export interface EventSource extends AsyncDisposable {
  readonly page: PageSource
  /** The text of the recorded schema. It needs the rights of `request`. */
  schema(request: Parameters<PageSource>[0]): Promise<string>
}
