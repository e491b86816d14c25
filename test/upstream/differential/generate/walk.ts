import { at } from '../../../../pkg/api/behavior.ts';
import { jsonObjects, type JsonObject } from '../../../../pkg/base/json.ts';
import { jsonText } from '../../../../pkg/base/json-text.ts';
import type { CaseContext } from '../part.ts';
import type { Step } from '../step.ts';
import { mutate } from './mutations.ts';
import type { Schema } from './schemas.ts';

export interface Walk {
  readonly schema: Schema;
  readonly start: JsonObject;
  /** A dry run, without its body. */
  readonly request: Step;
  readonly length: number;
  readonly isAllowed?: (path: string) => boolean;
}

const objectBytesMax = 4000;

/** Mutates an object again and again. Keeps what both servers accept, and often tries to repair the rest. */
export async function walk(
  context: CaseContext,
  { schema, start, request, length, isAllowed }: Walk,
): Promise<JsonObject> {
  let valid = start;
  let current = start;
  let cause: JsonObject | undefined;
  for (let count = 0; count < length; count++) {
    const { object } = mutate(context, schema, current, { cause, isAllowed });
    const reply = await context.send({ ...request, body: object });
    const isRepaired = reply.status === 422 && context.dice.chance(0.6);
    // The order of the causes can be that of a Go map.
    const causes = isRepaired ? jsonObjects(at(reply.body(), 'details', 'causes')) : [];
    [cause] = [...causes].sort((a, b) => String(a['field']).localeCompare(String(b['field'])));
    if (reply.isAccepted && jsonText(object).length < objectBytesMax) valid = object;
    current = cause === undefined ? valid : object;
  }
  return valid;
}
