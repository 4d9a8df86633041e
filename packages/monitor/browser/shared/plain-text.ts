import { options } from 'preact'

/** Makes every element show the characters that reorder text as JSON escapes, as the commands do. U+202E would make 50 read 05. */
export function escapeAllText(): void {
  options.vnode = ({ type, props }) => {
    if (type !== null && typeof props === 'object' && 'children' in props)
      props.children = escaped(props.children)
  }
}

function escaped<Children>(children: Children): Children {
  if (Array.isArray(children)) return children.map(escaped) as Children
  if (typeof children !== 'string') return children
  return children.replaceAll(
    /\p{Bidi_Control}/gu,
    (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`,
  ) as Children
}
