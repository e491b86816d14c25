import type { ObjectMeta } from '../../generated/types/meta-v1.ts';
import { goValue } from '../../api/jsonpath/go-values.ts';
import { withEvents } from './describer.ts';
import type { Lines } from './lines.ts';
import { labelsAndAnnotations, nameLines } from './metadata.ts';

type Fields = Readonly<Record<string, unknown>>;

const shownSeparately = ['managedFields', 'name', 'namespace', 'labels', 'annotations'].map(
  (field) => `.metadata.${field}`,
);
const acronyms = ['API', 'URL', 'UID', 'GUID'];

/** Converts a field name to a title: loadBalancerIP becomes Load Balancer IP. */
function titleOf(field: string): string {
  if (!/^[\p{L}-]*$/u.test(field)) return field;
  const parts = field.match(/\p{Lu}+(?!\p{Ll})|\p{Lu}?\p{Ll}+|[^\p{Lu}\p{Ll}]+/gu) ?? [];
  const words: string[] = [];
  for (let at = 0; at < parts.length; at++) {
    const [part = '', next = ''] = [parts[at], parts[at + 1]];
    // Keep a plural acronym such as CIDRs together.
    if (part.length >= 2 && part.toUpperCase() === part && /^\p{Lu}/u.test(next)) {
      words.push(part + next);
      at++;
    } else words.push(part);
  }
  return words
    .map((word) => {
      if (acronyms.includes(word.toUpperCase())) return word.toUpperCase();
      return word.toLowerCase() === word ? word.charAt(0).toUpperCase() + word.slice(1) : word;
    })
    .join(' ');
}

function fieldLines(lines: Lines, level: number, fields: Fields, path: string): void {
  for (const field of Object.keys(fields).sort()) {
    const [value, fieldPath] = [fields[field], `${path}.${field}`];
    if (shownSeparately.includes(fieldPath)) continue;
    const title = `${titleOf(field)}:`;
    if (typeof value !== 'object' || value === null) {
      lines.add(level, title, goValue(value));
      continue;
    }
    lines.add(level, title);
    if (!Array.isArray(value)) fieldLines(lines, level + 1, value as Fields, fieldPath);
    else
      for (const item of value as readonly unknown[])
        if (typeof item === 'object' && item !== null && !Array.isArray(item))
          fieldLines(lines, level + 1, item as Fields, fieldPath);
        else lines.add(level + 1, goValue(item));
  }
}

/** Prints all fields of a kind that has no describer. */
export const genericDescriber = withEvents<Fields & { readonly metadata: ObjectMeta }>((lines, object) => {
  nameLines(lines, object.metadata);
  labelsAndAnnotations(lines, object.metadata);
  fieldLines(lines, 0, object, '');
});
