import type { ComponentChildren } from 'preact';

/** Larger documents are shown without highlighting, which would need an element per line. */
const highlightedLinesMax = 3000;

export function highlightYaml(text: string): ComponentChildren {
  const lines = text.split('\n');
  if (lines.length > highlightedLinesMax) return text;
  return lines.map((line) => {
    const [, indent, key, rest] = /^([ -]*)([\w./-]+:)( .*|)$/.exec(line) ?? [];
    return key === undefined ? `${line}\n` : [indent, <b>{key}</b>, `${rest}\n`];
  });
}
