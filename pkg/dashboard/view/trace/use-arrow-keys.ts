import { useEffect, useRef } from 'preact/hooks';

/** Up and down go from stop to stop, unless somebody chooses from a list or types. The diagram's focus goes along. */
export function useArrowKeys(count: number, place: number, go: (place: number) => void): void {
  // Keys may come faster than pictures.
  const current = useRef(place);
  current.current = place;
  useEffect(() => {
    const walk = (event: KeyboardEvent): void => {
      const by = event.key === 'ArrowDown' ? 1 : event.key === 'ArrowUp' ? -1 : 0;
      const target = event.target as Element;
      if (by === 0 || event.ctrlKey || event.metaKey || event.altKey) return;
      if (target.matches('input, select, textarea, [role="slider"]')) return;
      event.preventDefault();
      current.current = Math.max(0, Math.min(count - 1, current.current + by));
      go(current.current);
      if (target.matches('.stop'))
        requestAnimationFrame(() => document.querySelector<SVGElement>('.stop.sel')?.focus());
    };
    addEventListener('keydown', walk);
    return () => removeEventListener('keydown', walk);
  });
}
