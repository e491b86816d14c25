import { useEffect, useRef, useState } from 'preact/hooks';
import { attempt } from '../../../../base/errors.ts';

const percentMin = 15;
const percentMax = 85;
const keySteps: Readonly<Record<string, number>> = { ArrowUp: 5, ArrowDown: -5, Home: -100, End: 100 };
const storageKey = 'coxswain-terminal-height';

/** The terminal's height in percent of the window, which the browser remembers. */
export function useHeight(initial: number): readonly [percent: number, set: (percent: number) => void] {
  const [percent, setPercent] = useState(() => {
    return attempt(() => Number(localStorage.getItem(storageKey)) || initial) ?? initial;
  });
  useEffect(() => document.documentElement.style.setProperty('--terminal-height', `${percent}dvh`), [percent]);
  const set = (wanted: number): void => {
    const clamped = Math.round(Math.max(percentMin, Math.min(percentMax, wanted)));
    setPercent(clamped);
    try {
      localStorage.setItem(storageKey, String(clamped));
    } catch {
      // The browser blocks storage for this site.
    }
  };
  return [percent, set];
}

interface ResizeHandleProps {
  readonly label: string;
  readonly percent: number;
  readonly onResize: (percent: number) => void;
}

/** The terminal's top edge. It can be dragged, or moved with the arrow keys. */
export function ResizeHandle({ label, percent, onResize }: ResizeHandleProps) {
  const drag = useRef({ y: 0, percent });
  return (
    <div
      class="resize"
      role="separator"
      tabIndex={0}
      aria-label={label}
      aria-valuenow={percent}
      aria-valuemin={percentMin}
      aria-valuemax={percentMax}
      onPointerDown={({ currentTarget, pointerId, clientY }) => {
        currentTarget.setPointerCapture(pointerId);
        drag.current = { y: clientY, percent };
      }}
      onPointerMove={({ currentTarget, pointerId, clientY }) => {
        if (currentTarget.hasPointerCapture(pointerId))
          onResize(drag.current.percent + (100 * (drag.current.y - clientY)) / innerHeight);
      }}
      onKeyDown={(event) => {
        const step = keySteps[event.key];
        if (step === undefined) return;
        event.preventDefault();
        event.stopPropagation();
        onResize(percent + step);
      }}
    />
  );
}
