import { at } from '../../../pkg/api/behavior.ts';
import type { JsonValue } from '../../../pkg/base/json.ts';
import { jsonText } from '../../../pkg/base/json-text.ts';
import { withValueAt, type Path } from './generate/paths.ts';
import type { Step } from './step.ts';

/**
 * Removes steps, and then fields from the largest to the smallest, as long as the case `stillDiffers`. A field is
 * removed from all steps at once, because it may be immutable.
 */
export async function minimize(
  steps: readonly Step[],
  attemptsMax: number,
  stillDiffers: (steps: readonly Step[]) => Promise<boolean>,
): Promise<readonly Step[]> {
  let best = steps;
  let attempts = 0;
  const attempt = async (candidate: readonly Step[]): Promise<boolean> => {
    if (attempts++ >= attemptsMax || !(await stillDiffers(candidate))) return false;
    best = candidate;
    return true;
  };
  // The steps up to the last wait are what it waits for.
  const setUp = best.findLastIndex((step) => step.until !== undefined) + 1;
  for (const kept of [setUp, setUp + 1])
    if (best.length > kept + 2) await attempt([...best.slice(0, kept), ...best.slice(-1)]);
  for (let index = best.length - 2; index >= setUp; index--) await attempt(best.filter((_, other) => other !== index));
  const needed = new Set<string>();
  while (attempts < attemptsMax) {
    const path = largestField(best, needed);
    if (path === undefined) break;
    if (!(await attempt(best.map((step) => withoutField(step, path))))) needed.add(path.join());
  }
  return best;
}

/** The steps that others wait for must stay whole. So must admission's selectors, or it would affect other cases. */
function isReducible({ until, path }: Step): boolean {
  return until === undefined && !/admissionregistration[^?]*$|namespaces\/zznamezz\/role(binding)?s$/.test(path);
}

function withoutField(step: Step, path: Path): Step {
  if (!isReducible(step) || at(step.body, ...path) === undefined) return step;
  return { ...step, body: withValueAt(step.body, path, undefined) };
}

const identity = /^(kind|apiVersion|metadata|metadata,name|spec)$/;

function largestField(steps: readonly Step[], needed: ReadonlySet<string>): Path | undefined {
  let largest: Path | undefined;
  let largestSize = 0;
  const visit = (value: JsonValue | undefined, parent: Path): void => {
    if (typeof value !== 'object' || value === null) return;
    for (const [key, child] of Object.entries(value) as [string, JsonValue | undefined][]) {
      const path = [...parent, Array.isArray(value) ? Number(key) : key];
      const size = child === undefined ? 0 : jsonText(child).length;
      if (needed.has(path.join()) || identity.test(path.join())) visit(child, path);
      else if (size > largestSize) {
        largest = path;
        largestSize = size;
      }
    }
  };
  for (const step of steps) if (isReducible(step)) visit(step.body, []);
  return largest;
}
