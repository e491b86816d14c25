import type { VNode } from 'preact';
import { useMemo } from 'preact/hooks';

interface MemoProps {
  /** All that the picture depends on. */
  readonly by: readonly unknown[];
  readonly children: () => VNode | null;
}

/** A part of the page that is drawn again only when something that it shows is another than before. */
export function Memo({ by, children }: MemoProps) {
  return useMemo(children, by);
}
