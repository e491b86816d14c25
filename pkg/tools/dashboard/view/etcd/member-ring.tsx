import type { MemberView } from '../../model/etcd-status.ts';

const [width, height, radius] = [300, 236, 27];

/** Places the first member at the top and the others clockwise. */
function placeOf(index: number, count: number): readonly [number, number] {
  if (count === 1) return [width / 2, 42];
  const angle = (index / count) * 2 * Math.PI - Math.PI / 2;
  const middle = count === 3 ? 142 : height / 2;
  return [width / 2 + 105 * Math.cos(angle), middle + (count === 3 ? 100 : 88) * Math.sin(angle)];
}

/** Draws the members and their connections. The list next to it has the same information as text. */
export function MemberRing({ members }: { readonly members: readonly MemberView[] }) {
  const places = members.map((_, i) => placeOf(i, members.length));
  const pairs = members.flatMap((one, i) =>
    members.slice(i + 1).map((other, j) => [one, other, i, i + 1 + j] as const),
  );
  return (
    <svg viewBox={`0 0 ${width} ${height}`} class="ring" aria-hidden="true">
      {pairs.map(([one, other, i, j]) => {
        const [[x1 = 0, y1 = 0] = [], [x2 = 0, y2 = 0] = []] = [places[i], places[j]];
        const isCut = one.member.isUnreachable || other.member.isUnreachable;
        const carries = !isCut && (one.isLeader || other.isLeader);
        return (
          <line key={`${i}-${j}`} x1={x1} y1={y1} x2={x2} y2={y2} class={isCut ? 'cut' : carries ? 'carries' : ''} />
        );
      })}
      {members.map(({ member, isLeader }, i) => {
        const [x = 0, y = 0] = places[i] ?? [];
        return (
          <g key={member.id} class={`member${isLeader ? ' leader' : ''}${member.isUnreachable ? ' off' : ''}`}>
            <circle cx={x} cy={y} r={radius} />
            <text x={x} y={y + 6} text-anchor="middle">
              {i + 1}
            </text>
          </g>
        );
      })}
    </svg>
  );
}
