import { formatTime } from '../format-time.ts';

const stepsMs = [
  100, 200, 500, 1000, 2000, 5000, 10_000, 30_000, 60_000, 300_000, 900_000, 3_600_000, 21_600_000, 86_400_000,
];

/** The maximum number of labels that fit without overlapping. */
const labelsMax = (): number => (innerWidth < 1100 ? 4 : 8);

/** Labels further right than this percentage would overflow. */
const lastLeft = (): number => (innerWidth < 1100 ? 80 : 92);

export function TimeAxis({ from, to }: { readonly from: number; readonly to: number }) {
  const step = stepsMs.find((each) => (to - from) / each <= labelsMax()) ?? (to - from) / labelsMax();
  const first = Math.ceil(from / step) * step;
  const times = Array.from({ length: Math.max(0, Math.floor((to - first) / step)) + 1 }, (_, i) => first + i * step);
  return (
    <div class="time-axis">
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
