import type { ComponentChildren } from 'preact';

/** Text whose names, which stand between backticks, are bold. */
export function richText(text: string): ComponentChildren {
  return text.split('`').map((part, i) => (i % 2 === 1 ? <b key={i}>{part}</b> : part));
}
