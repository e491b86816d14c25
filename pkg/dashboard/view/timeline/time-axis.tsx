import { formatTime } from '../format-time.ts';

const stepsMs = [
  100, 200, 500, 1000, 2000, 5000, 10_000, 30_000, 60_000, 300_000, 900_000, 3_600_000, 21_600_000, 86_400_000,
];

/** At most so many times stand on the line: more would touch one another. */
const labelsMax = (): number => (innerWidth < 760 ? 4 : 12);

/** What stands further right would leave the line. */
const lastLeft = (): number => (innerWidth < 760 ? 80 : 95);

export function TimeAxis({ from, to }: { readonly from: number; readonly to: number }) {
  const step = stepsMs.find((each) => (to - from) / each <= labelsMax()) ?? (to - from) / labelsMax();
  const first = Math.ceil(from / step) * step;
  const times = Array.from({ length: Math.max(0, Math.floor((to - first) / step)) + 1 }, (_, i) => first + i * step);
  return (
    <div class="clock">
      {times
        .map((time) => ({ time, left: ((time - from) / (to - from)) * 100 }))
        .filter(({ left }) => left < lastLeft())
        .map(({ time, left }) => (
          <span key={time} style={{ left: `${left}%` }}>
            {formatTime(time, step < 1000 ? 1 : 0)}
          </span>
        ))}
    </div>
  );
}
