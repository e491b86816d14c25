import type { ComponentChildren } from 'preact';

/** Renders the names between backticks in bold. */
export function richText(text: string): ComponentChildren {
  return text.split('`').map((part, i) => (i % 2 === 1 ? <b key={i}>{part}</b> : part));
}
