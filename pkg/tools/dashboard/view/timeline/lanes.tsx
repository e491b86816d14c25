import { useEffect, useRef } from 'preact/hooks';
import { roles } from '../../../history/change.ts';
import type { Store } from '../store.ts';
import { drawLanes } from './draw-lanes.ts';
import { useSurface } from './use-surface.ts';

/** The API server's own writes have no lane. */
export const lanes = roles.filter((role) => role !== 'server');

export const laneHeight = (): number => (innerWidth < 760 ? 11 : 17);

export interface TrackProps {
  readonly store: Store;
  readonly from: number;
  readonly to: number;
}

/** The canvas of change marks. The cursor is a separate element, so moving it does not redraw the canvas. */
export function Lanes({ store, from, to }: TrackProps) {
  const { history, scope } = store;
  const canvas = useRef<HTMLCanvasElement>(null);
  const { width, theme } = useSurface(canvas);
  const height = laneHeight();
  useEffect(() => {
    if (canvas.current === null || width === 0) return;
    const changes = history.changes
      .slice(history.countAt(from - 1), history.countAt(to))
      .filter(({ id }) => store.concerns(id));
    drawLanes(canvas.current, { changes, lanes, from, to, width, laneHeight: height });
  }, [history, history.version, from, to, width, theme, height, scope]);
  return <canvas ref={canvas} aria-hidden="true" style={{ height: `${height * lanes.length}px` }} />;
}
