import type { SchedulingOutcome } from '../../../../base/tracing/step.ts';

const shownMax = 8;

/** Shows the total scheduler score of each feasible node, highest first. */
export function Scores({ verdict: { scores } }: { readonly verdict: SchedulingOutcome }) {
  const sums = Object.entries(scores)
    .map(([node, points]) => [node, Object.values(points).reduce((sum, value) => sum + value, 0)] as const)
    .sort(([, a], [, b]) => b - a);
  const most = sums[0]?.[1] ?? 0;
  if (sums.length === 0) return null;
  return (
    <table class="scores">
      <tbody>
        {sums.slice(0, shownMax).map(([node, sum], i) => (
          <tr key={node} class={i === 0 ? 'won' : ''}>
            <th scope="row">{node}</th>
            <td>
              <i style={{ width: `${(sum / (most || 1)) * 100}%` }} />
            </td>
            <td>{sum}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
