import { useEffect, useRef, useState } from 'preact/hooks';
import { formatTime } from '../format-time.ts';

const stepsMs = [
  100, 200, 500, 1000, 2000, 5000, 10_000, 30_000, 60_000, 300_000, 900_000, 3_600_000, 21_600_000, 86_400_000,
];

/** The width of the longest label, with its padding. */
const labelPixels = 80;

const labelsMax = 8;

export function TimeAxis({ from, to }: { readonly from: number; readonly to: number }) {
  const axis = useRef<HTMLDivElement>(null);
  // The axis shares its row with messages of any length, so its width does not follow from the window's.
  const [width, setWidth] = useState(0);
  useEffect(() => {
    const observer = new ResizeObserver(([entry]) => setWidth(entry?.contentRect.width ?? 0));
    observer.observe(axis.current as HTMLDivElement);
    return () => observer.disconnect();
  }, []);
  const count = Math.max(1, Math.min(labelsMax, Math.floor(width / labelPixels)));
  const step = stepsMs.find((each) => (to - from) / each <= count) ?? (to - from) / count;
  const first = Math.ceil(from / step) * step;
  const times = Array.from({ length: Math.max(0, Math.floor((to - first) / step)) + 1 }, (_, i) => first + i * step);
  return (
    <div class="time-axis" ref={axis}>
      {times
        .map((time) => ({ time, left: ((time - from) / (to - from)) * 100 }))
        .filter(({ left }) => ((100 - left) / 100) * width >= labelPixels)
        .map(({ time, left }) => (
          <span key={time} style={{ left: `${left}%` }}>
            {formatTime(time, step < 1000 ? 1 : 0)}
          </span>
        ))}
    </div>
  );
}
