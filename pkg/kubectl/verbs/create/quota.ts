import { canonicalQuantity, isQuantity } from '../../../api/quantity.ts';
import { Failure } from '../../failure.ts';
import { text } from '../../flags/flag.ts';
import { generatorCommand } from './generator.ts';

export const badQuantity =
  "error: quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'";

/** Parses a list such as `cpu=1,memory=2Gi`. */
export function parseResourceList(spec: string): Readonly<Record<string, string>> {
  if (spec === '') return {};
  return Object.fromEntries(
    spec.split(',').map((pair) => {
      const [name = '', quantity, ...more] = pair.split('=');
      if (quantity === undefined || more.length > 0)
        throw new Failure(`error: Invalid argument syntax ${pair}, expected <resource>=<value>`);
      if (!isQuantity(quantity)) throw new Failure(badQuantity);
      return [name, canonicalQuantity(quantity)];
    }),
  );
}

export const quota = generatorCommand({
  summary: 'Create a quota with the specified name',
  usage: 'NAME [--hard=key1=value1,key2=value2] [--scopes=Scope1,Scope2]',
  aliases: ['resourcequota'],
  flags: { hard: text(), scopes: text() },
  failure: 'failed to create quota:',
  draft: ({ flags }, name) => {
    const hard = parseResourceList(flags.text('hard', ''));
    const scopes = flags.text('scopes', '').split(',');
    if (flags.has('scopes') && scopes.includes('')) throw new Failure('error: invalid resource quota scope ""');
    const spec = { ...(Object.keys(hard).length > 0 && { hard }), ...(flags.has('scopes') && { scopes }) };
    return { kind: 'ResourceQuota', apiVersion: 'v1', metadata: { name }, spec, status: {} };
  },
});
