import { controllerOf } from '../../api/meta/accessors.ts';
import { compareUtf8 } from '../../base/bytes.ts';
import type { ObjectMeta } from '../../generated/types/meta-v1.ts';
import { lastApplied } from '../changes/last-applied.ts';
import type { Lines } from './lines.ts';

const lineLengthMax = 140;
type Texts = Readonly<Record<string, string>> | undefined;

const sortedEntries = (texts: Texts): readonly (readonly [string, string])[] =>
  Object.entries(texts ?? {}).sort(([a], [b]) => compareUtf8(a, b));

export function labelTexts(labels: Texts): readonly string[] {
  return sortedEntries(labels).map(([key, value]) => `${key}=${value}`);
}

export function labelLines(lines: Lines, level: number, title: string, labels: Texts): void {
  lines.column(level, title, labelTexts(labels));
}

const shortened = (text: string): string =>
  text.length > lineLengthMax - 2 ? `${text.slice(0, lineLengthMax - 2)}...` : text;

/** Long and multi-line values start on the line below their key. */
export function annotationTexts(annotations: Texts): readonly string[] {
  return sortedEntries(annotations)
    .filter(([key]) => key !== lastApplied)
    .flatMap(([key, whole]) => {
      const value = whole.replace(/\n$/, '');
      return value.length + key.length + 2 > lineLengthMax || value.includes('\n')
        ? [`${key}:`, ...value.split('\n').map((line) => `  ${shortened(line)}`)]
        : [`${key}: ${value}`];
    });
}

export function annotationLines(lines: Lines, level: number, title: string, annotations: Texts): void {
  lines.column(level, title, annotationTexts(annotations));
}

export function nameLines(lines: Lines, { name, namespace }: ObjectMeta): void {
  lines.add(0, 'Name:', name);
  lines.add(0, 'Namespace:', namespace);
}

export function labelsAndAnnotations(lines: Lines, { labels, annotations }: ObjectMeta): void {
  labelLines(lines, 0, 'Labels:', labels);
  annotationLines(lines, 0, 'Annotations:', annotations);
}

export function controllerLine(lines: Lines, metadata: ObjectMeta): void {
  const owner = controllerOf({ metadata });
  if (owner !== undefined) lines.add(0, 'Controlled By:', `${owner.kind}/${owner.name}`);
}
