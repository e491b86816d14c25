import { useLayoutEffect, useState } from 'preact/hooks';

/** The size and position of a scrolling element, in pixels. */
export interface Viewport {
  readonly width: number;
  readonly height: number;
  readonly top: number;
}

/** Scroll positions are rounded down to this step, so that most scroll events cause no render. */
const stepPixels = 200;

/** The extra height that is rendered above and below the viewport. */
const overscanPixels = 400;

export function useViewport(scroller: { readonly current: HTMLElement | null }): Viewport {
  const [viewport, set] = useState<Viewport>({ width: innerWidth, height: innerHeight, top: 0 });
  useLayoutEffect(() => {
    const element = scroller.current;
    if (element === null) return undefined;
    const measure = (): void => {
      const { clientWidth: width, clientHeight: height, scrollTop } = element;
      const top = scrollTop - (scrollTop % stepPixels);
      set((old) => (old.width === width && old.height === height && old.top === top ? old : { width, height, top }));
    };
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    element.addEventListener('scroll', measure, { passive: true });
    measure();
    return () => {
      observer.disconnect();
      element.removeEventListener('scroll', measure);
    };
  }, []);
  return viewport;
}

export interface RowWindow {
  readonly first: number;
  /** Exclusive. */
  readonly end: number;
  /** The padding that takes the place of the rows outside the window. */
  readonly style: { readonly paddingTop: string; readonly paddingBottom: string };
}

/** Returns the rows of a fixed height that must be rendered to fill a viewport. */
export function rowWindow({ top, height }: Viewport, count: number, rowHeight: number): RowWindow {
  const size = Math.ceil((height + stepPixels + 2 * overscanPixels) / rowHeight);
  // A filter can shorten the list before the browser corrects the scroll position.
  const first = Math.max(0, Math.min(Math.floor((top - overscanPixels) / rowHeight), count - size));
  const end = Math.min(count, first + size);
  return {
    first,
    end,
    style: { paddingTop: `${first * rowHeight}px`, paddingBottom: `${(count - end) * rowHeight}px` },
  };
}
