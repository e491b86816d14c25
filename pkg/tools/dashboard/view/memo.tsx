import type { VNode } from 'preact';
import { useMemo } from 'preact/hooks';

interface MemoProps {
  /** The values that the children depend on. */
  readonly by: readonly unknown[];
  readonly children: () => VNode | null;
}

/** Renders its children again only when one of the dependencies changes. */
export function Memo({ by, children }: MemoProps) {
  return useMemo(children, by);
}
