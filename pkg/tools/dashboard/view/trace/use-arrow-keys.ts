import { useEffect, useRef } from 'preact/hooks';

/** Selects the previous or next span with the Up and Down keys, except in form controls. The focus follows. */
export function useArrowKeys(count: number, index: number, go: (index: number) => void): void {
  // Key presses can arrive faster than renders.
  const current = useRef(index);
  current.current = index;
  useEffect(() => {
    const onKeyDown = (event: KeyboardEvent): void => {
      const by = event.key === 'ArrowDown' ? 1 : event.key === 'ArrowUp' ? -1 : 0;
      const target = event.target as Element;
      if (by === 0 || event.ctrlKey || event.metaKey || event.altKey) return;
      if (target.matches('input, select, textarea, [role="slider"]')) return;
      event.preventDefault();
      current.current = Math.max(0, Math.min(count - 1, current.current + by));
      go(current.current);
      if (target.matches('.span-marker'))
        requestAnimationFrame(() => document.querySelector<SVGElement>('.span-marker.sel')?.focus());
    };
    addEventListener('keydown', onKeyDown);
    return () => removeEventListener('keydown', onKeyDown);
  });
}
