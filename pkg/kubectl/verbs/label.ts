import { Failure } from '../failure.ts';
import { type MetadataChange, metadataCommand } from './metadata-changes.ts';

const validValue = /^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$/;
const valueLengthMax = 63;

function parse(pairs: readonly string[]): MetadataChange {
  const added: Record<string, string> = {};
  const removed: string[] = [];
  for (const pair of pairs) {
    const [key = '', value, ...more] = pair.split('=');
    if (value === undefined) {
      removed.push(key.slice(0, -1));
      continue;
    }
    if (more.length > 0) throw new Failure(`error: invalid label spec: ${pair}`);
    if (!validValue.test(value))
      throw new Failure(
        `error: invalid label value: ${JSON.stringify(pair)}: a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyValue',  or 'my_value',  or '12345', regex used for validation is '(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?')`,
      );
    if (value.length > valueLengthMax)
      throw new Failure(
        `error: invalid label value: ${JSON.stringify(pair)}: must be no more than ${valueLengthMax} bytes`,
      );
    added[key] = value;
  }
  if (removed.some((key) => added[key] !== undefined))
    throw new Failure('error: can not both modify and remove a label in the same command');
  return { added, removed };
}

export const label = metadataCommand('Update the labels on a resource', {
  field: 'labels',
  noun: 'label',
  manager: 'kubectl-label',
  parse,
  overwriting: (taken) =>
    taken.map(([key, value]) => `'${key}' already has a value (${value}), and --overwrite is false`),
  done: (old, { added, removed }) => {
    const adds = Object.entries(added).some(([key, value]) => old[key] !== value);
    const removes = removed.some((key) => old[key] !== undefined);
    if (adds && removes) return 'modified';
    return adds ? 'labeled' : removes ? 'unlabeled' : 'not labeled';
  },
});
