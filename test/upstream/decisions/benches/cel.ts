import type { JsonObject, JsonValue } from '../../../../pkg/base/json.ts';
import { compileNode } from '../../../../pkg/api/structural/rule-compiler.ts';
import { toCel } from '../../../../pkg/cel/schema/to-cel.ts';
import { comparison, type Bench } from '../comparison.ts';

const fields = {
  ...Object.fromEntries(['s', 't'].map((name) => [name, { type: 'string' }])),
  ...Object.fromEntries(['i', 'j', 'o'].map((name) => [name, { type: 'integer' }])),
  d: { type: 'number' },
  b: { type: 'boolean' },
  l: { type: 'array', maxItems: 10, items: { type: 'string' } },
  n: { type: 'array', maxItems: 10, items: { type: 'integer' } },
  m: { type: 'object', additionalProperties: { type: 'integer' } },
};

const costLimit = 1_000_000;

function schemaWith(rule: string): JsonObject {
  return { type: 'object', properties: fields, 'x-kubernetes-validations': [{ rule }] };
}

export const comparisons: Bench['comparisons'] = {
  'cel.rule': comparison(
    ({ rule, self }: { rule: string; self: JsonValue }, out: { result: string; cost?: number; error?: string }) => {
      const compiled = compileNode(schemaWith(rule), false, { version: '1.36' });
      if (compiled === undefined || 'fault' in compiled) throw new Error(compiled?.fault ?? 'the schema has no rule');
      const [made] = compiled.rules;
      if (made?.program === undefined || out.result === 'not compiled')
        return { error: [made?.fault === undefined ? undefined : `rule compile error: ${made.fault}`, out.error] };
      const ours = made.program.tryEvaluate({ self: toCel(self, compiled.type) }, { costLimit });
      return {
        result: [ours.kind === 'error' ? 'error' : String(ours.value), out.result],
        error: [ours.kind === 'error' ? `${ours.message} evaluating rule: ${rule}` : undefined, out.error],
        cost: [ours.cost, out.cost],
      };
    },
  ),
};
