import { useEffect, useState } from 'preact/hooks';

/** What a canvas needs to know before it draws: another width, or other colours, call for another picture. */
export interface Surface {
  /** 0 until it is known. */
  readonly width: number;
  /** Grows when the page turns light or dark. */
  readonly theme: number;
}

/** The browser tells the width after its layout: asking for it would have it lay out the page once more. */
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
