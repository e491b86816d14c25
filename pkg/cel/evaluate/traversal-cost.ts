import { entriesOf } from '../value/maps.ts';
import { utf8Length } from '../value/text.ts';
import { CelList, CelMap, Failure, type Outcome } from '../values.ts';
import { spend } from '../../base/work.ts';

/** Returns the cost of reading a whole value: a tenth of a unit per byte of text, one per scalar. */
export function traversalCost(value: Outcome): number {
  spend(typeof value === 'string' ? 1 + value.length / 128 : 1);
  if (value instanceof Failure) return 1;
  if (typeof value === 'string') return Math.floor(utf8Length(value) * 0.1);
  if (value instanceof Uint8Array) return Math.floor(value.length * 0.1);
  let cost = 0;
  if (value instanceof CelList) {
    for (let index = 0; index < value.size; index++) cost += traversalCost(value.at(index));
    return cost;
  }
  if (!(value instanceof CelMap)) return 1;
  for (const [key, entry] of entriesOf(value)) cost += traversalCost(key) + traversalCost(entry);
  return cost;
}
