import { useEffect, useState } from 'preact/hooks';

/** The properties of a canvas that require a redraw when they change. */
export interface Surface {
  /** 0 until the first measurement. */
  readonly width: number;
  /** Incremented when the color scheme changes. */
  readonly theme: number;
}

/** Tracks the width with a ResizeObserver, because reading it directly would force a layout. */
export function useSurface(canvas: { readonly current: HTMLCanvasElement | null }): Surface {
  const [surface, set] = useState<Surface>({ width: 0, theme: 0 });
  useEffect(() => {
    const turned = (): void => set((before) => ({ ...before, theme: before.theme + 1 }));
    const sizes = new ResizeObserver(([entry]) => {
      const width = entry?.contentRect.width ?? 0;
      set((before) => ({ ...before, width }));
    });
    const chosen = new MutationObserver(turned);
    const dark = matchMedia('(prefers-color-scheme: dark)');
    if (canvas.current !== null) sizes.observe(canvas.current);
    chosen.observe(document.documentElement, { attributeFilter: ['data-theme'] });
    dark.addEventListener('change', turned);
    return () => {
      sizes.disconnect();
      chosen.disconnect();
      dark.removeEventListener('change', turned);
    };
  }, []);
  return surface;
}
