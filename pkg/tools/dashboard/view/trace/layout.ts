import type { Span } from '../../model/trace-spans.ts';

export interface Placed {
  readonly span: Span;
  readonly x: number;
  readonly width: number;
  readonly y: number;
}

export interface Layout {
  readonly placed: readonly Placed[];
  /** The lanes above the API server's, from top to bottom. */
  readonly lines: readonly { readonly name: string; readonly y: number }[];
  readonly serverY: number;
  readonly storeY: number;
  readonly height: number;
}

export const left = 168;
export const right = 24;
const [top, lineHeight, gap] = [24, 33, 7];
/** The space reserved for the label of the last span. */
const labelWidth = 150;

/** A logarithmic width, so that short spans remain visible and clickable. */
const enlarged = (ms: number): number => 5 + 9 * Math.log10(1 + ms * 6);

/** Positions the spans. `nameOf` returns the lane of a span. */
export function layoutOf(
  spans: readonly Span[],
  nameOf: (span: Span) => string,
  width: number,
  toScale: boolean,
): Layout {
  const names = [...new Set(spans.filter(({ kind }) => kind === 'actor' || kind === 'rules').map(nameOf))];
  const lines = names.map((name, i) => ({ name, y: top + i * lineHeight }));
  const serverY = top + names.length * lineHeight + 12;
  const storeY = serverY + 42;
  const sizes = spans.map(({ ms = 0 }) => (toScale ? ms : enlarged(ms)));
  const sum = sizes.reduce((total, size) => total + size, 0) || 1;
  const available = width - left - right - labelWidth - gap * spans.length;
  let x = left + 6;
  const placed = spans.map((span, i) => {
    const own = Math.max(toScale ? 3 : 5, ((sizes[i] ?? 0) / sum) * available);
    const y =
      span.kind === 'server'
        ? serverY
        : span.kind === 'store'
          ? storeY
          : (lines.find(({ name }) => name === nameOf(span))?.y ?? top);
    const position = { span, x, width: own, y };
    x += own + gap;
    return position;
  });
  return { placed, lines, serverY, storeY, height: storeY + 22 };
}
