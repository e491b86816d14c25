import type { Change, Role } from '../../../history/change.ts';
import { isFailure, isRoutine } from '../../model/describe.ts';
import { styleOfRole } from '../role-icon.tsx';

/** Changes within this many pixels are drawn as one mark. */
const binPixels = 4;

/** If one bin has more changes than this, the lane is drawn as a histogram. */
const marksMax = 12;

interface Bin {
  changes: number;
  bookkeeping: number;
  hasFailure: boolean;
}

/** Each kind of author has its own shape, so that color is not the only cue. */
function drawMark(context: CanvasRenderingContext2D, role: Role, x: number, base: number, size: number): void {
  const half = size / 2;
  context.beginPath();
  if (role === 'person') {
    context.moveTo(x - half, base - size);
    context.lineTo(x + half, base - size);
    context.lineTo(x, base);
  } else if (role === 'scheduler') {
    const reach = Math.min(size, 9) / 2;
    const middle = base - half;
    context.moveTo(x, middle - reach);
    context.lineTo(x + reach, middle);
    context.lineTo(x, middle + reach);
    context.lineTo(x - reach, middle);
  } else if (role === 'node') context.roundRect(x - 1.75, base - size, 3.5, size, 1.75);
  else context.rect(x - 1, base - size, 2, size);
  context.fill();
}

type Bins = ReadonlyMap<number, Bin>;

function binsOf({ changes, lanes, from, to, width }: LanesPicture): ReadonlyMap<Role, Bins> {
  const bins = new Map<Role, Map<number, Bin>>(lanes.map((role) => [role, new Map()]));
  for (const change of changes) {
    const own = bins.get(change.author.role);
    if (own === undefined) continue;
    const x = Math.round((((change.at - from) / (to - from)) * width) / binPixels) * binPixels;
    const bin = own.get(x) ?? { changes: 0, bookkeeping: 0, hasFailure: false };
    own.set(x, bin);
    if (isRoutine(change)) bin.bookkeeping += 1;
    else bin.changes += 1;
    bin.hasFailure ||= isFailure(change);
  }
  return bins;
}

export interface LanesPicture {
  /** The changes between `from` and `to`. */
  readonly changes: readonly Change[];
  readonly lanes: readonly Role[];
  readonly from: number;
  readonly to: number;
  readonly width: number;
  readonly laneHeight: number;
}

/** Draws a mark for each change in the lane of its author. */
export function drawLanes(canvas: HTMLCanvasElement, picture: LanesPicture): void {
  const { lanes, width, laneHeight } = picture;
  const scale = devicePixelRatio || 1;
  canvas.width = width * scale;
  canvas.height = laneHeight * lanes.length * scale;
  const context = canvas.getContext('2d');
  if (context === null) return;
  context.scale(scale, scale);
  const style = getComputedStyle(canvas);
  const all = binsOf(picture);
  lanes.forEach((role, lane) => {
    const base = (lane + 1) * laneHeight - 0.5;
    context.globalAlpha = 1;
    context.fillStyle = style.getPropertyValue('--line');
    context.fillRect(0, Math.round(base), width, 1);
    const [color, failureColor] = [style.getPropertyValue(`--${styleOfRole[role]}`), style.getPropertyValue('--bad')];
    const bins: Bins = all.get(role) ?? new Map();
    const most = Math.max(0, ...Array.from(bins.values(), ({ changes, bookkeeping }) => changes + bookkeeping));
    for (const [x, { changes, bookkeeping, hasFailure }] of bins) {
      context.fillStyle = hasFailure ? failureColor : color;
      context.globalAlpha = changes > 0 ? 1 : 0.5;
      if (most > marksMax) {
        const tall = Math.sqrt((changes + bookkeeping) / most) * (laneHeight - 3);
        context.fillRect(x, base - 1 - tall, 3, tall);
      } else {
        const size = changes > 0 ? Math.min(laneHeight - 4, 5 + 3 * Math.log2(1 + changes)) : 3;
        drawMark(context, role, x, base - 1, size);
      }
    }
  });
}
