import { changeCause } from '../changes/change-cause.ts';
import { type MetadataChange, metadataCommand } from './metadata-changes.ts';

function parse(pairs: readonly string[]): MetadataChange {
  const added: Record<string, string> = {};
  const removed: string[] = [];
  for (const pair of pairs) {
    const at = pair.indexOf('=');
    if (at < 0) removed.push(pair.slice(0, -1));
    else added[pair.slice(0, at)] = pair.slice(at + 1);
  }
  return { added, removed };
}

export const annotate = metadataCommand('Update the annotations on a resource', {
  field: 'annotations',
  noun: 'annotation',
  manager: 'kubectl-annotate',
  parse,
  overwriting: (taken) => {
    const others = taken.filter(([key]) => key !== changeCause);
    const shown = others.map(([key, value]) => `'${key}' already has a value (${value})`).join('; ');
    return shown === '' ? [] : [`--overwrite is false but found the following declared annotation(s): ${shown}`];
  },
  done: () => 'annotated',
});
