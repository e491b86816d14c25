import { yamlText, yamlTextSteps } from '../../api/yaml/yaml-text.ts';
import type { JsonObject } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';

/** Objects that are encoded per slice; the event loop runs between slices. */
const batchSize = 20;
const sliceLength = 256 * 1024;
/** An empty slice that only yields to the event loop. */
const nothingYet = Buffer.alloc(0);

export interface ListParts {
  /** The list without its items, in output order. */
  readonly shell: JsonObject;
  /** The field that holds the items: `items`, or `rows` of a Table. It is the last field of the list. */
  readonly member: string;
  /** Present when an empty list has null in that field instead of []. */
  readonly empty?: null;
  readonly length: number;
  /** Returns the items from `start` up to, but not including, `end`. */
  readonly items: (start: number, end: number) => readonly JsonObject[];
}

/** Encodes a list as indented JSON, in slices that together equal jsonText(list, 2). */
export function* prettySlices({ shell, member, empty, length, items }: ListParts): Generator<Buffer> {
  const whole = jsonText({ ...shell, [member]: empty === undefined ? [] : empty }, 2);
  if (length === 0) {
    yield Buffer.from(whole);
    return;
  }
  const close = empty === undefined ? ']\n}' : 'null\n}';
  let text = `${whole.slice(0, -close.length)}${empty === undefined ? '' : '['}`;
  for (let start = 0; start < length; start += batchSize) {
    for (const [index, item] of items(start, Math.min(length, start + batchSize)).entries()) {
      // A line break inside a string is escaped, so every line break in the text is between fields.
      text += `${start + index === 0 ? '' : ','}\n    ${jsonText(item, 2).replaceAll('\n', '\n    ')}`;
      if (text.length < sliceLength) continue;
      yield Buffer.from(text);
      text = '';
    }
    yield Buffer.from(text);
    text = '';
  }
  yield Buffer.from('\n  ]\n}');
}

/** Encodes a list as YAML with its fields in alphabetical order, in slices. */
export function* yamlSlices({ shell, member, empty, length, items }: ListParts): Generator<Buffer> {
  if (length === 0) {
    yield Buffer.from(yamlText({ ...shell, [member]: empty === undefined ? [] : empty }));
    return;
  }
  const part = (wanted: (name: string) => boolean): string => {
    const members = Object.entries(shell).filter(([name, value]) => wanted(name) && value !== undefined);
    return members.length === 0 ? '' : yamlText(Object.fromEntries(members));
  };
  yield Buffer.from(`${part((name) => name < member)}${member}:\n`);
  for (let start = 0; start < length; start += batchSize) {
    const steps = yamlTextSteps(items(start, Math.min(length, start + batchSize)));
    let step = steps.next();
    for (; step.done !== true; step = steps.next()) yield nothingYet;
    yield Buffer.from(step.value);
  }
  yield Buffer.from(part((name) => name > member));
}
