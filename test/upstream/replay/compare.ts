import { isJsonObject, jsonObjects, type JsonObject, type JsonValue } from '../../../pkg/base/json.ts';
import { without } from './json-pointer.ts';
import { compareTexts, isAge } from './normalize.ts';
import type { Answer } from './recording.ts';
import type { Difference } from './results.ts';

const numbered = /(<(?:uid|rv):\d+>)/;

/**
 * Compares a scenario's responses with the recorded ones. Numbered placeholders must correspond one to one across the
 * scenario. This detects a no-op update that changes the resourceVersion, or an owner reference with a wrong UID.
 */
export class Comparison {
  readonly #gotFor = new Map<string, string>();
  readonly #expectedFor = new Map<string, string>();

  differences({ ignore, ...expected }: Answer, got: Answer): readonly Difference[] {
    const left: JsonObject = { ...expected, ...(ignore && { body: without(expected.body, ignore) }) };
    const right: JsonObject = { ...got, ...(ignore && { body: without(got.body, ignore) }) };
    const found = [...this.#compare(left, right, '')];
    if (found.length === 0) return found;
    const [leftSorted, rightSorted] = [withSortedCauses(left), withSortedCauses(right)];
    if (leftSorted === undefined || rightSorted === undefined) return found;
    return [...this.#compare(leftSorted, rightSorted, '')].length === 0 ? [] : found;
  }

  *#compare(expected: JsonValue | undefined, got: JsonValue | undefined, pointer: string): Generator<Difference> {
    if (typeof expected === 'string' && typeof got === 'string') {
      if (!this.#sameText(expected, got) && !this.#sameMeaning(expected, got, pointer)) yield [pointer, expected, got];
    } else if (Array.isArray(expected) && Array.isArray(got)) {
      const [left, right] = [expected as readonly JsonValue[], got as readonly JsonValue[]];
      for (let index = 0; index < Math.max(left.length, right.length); index++)
        yield* this.#compare(left[index], right[index], `${pointer}/${index}`);
    } else if (isJsonObject(expected) && isJsonObject(got)) {
      for (const key of new Set([...Object.keys(expected), ...Object.keys(got)]))
        yield* this.#compare(expected[key], got[key], `${pointer}/${key.replaceAll('~', '~0').replaceAll('/', '~1')}`);
    } else if (expected !== got) yield [pointer, expected, got];
  }

  #sameMeaning(expected: string, got: string, pointer: string): boolean {
    if (/message$|^\/warnings/.test(pointer)) return this.#sameText(inOrder(expected), inOrder(got));
    // Only the first Table of a watch describes its columns, and so recordings have the ages in the later ones.
    return /^\/events\/.*\/cells\/\d+$/.test(pointer) && isAge(expected) && isAge(got);
  }

  #sameText(expected: string, got: string): boolean {
    const left = expected.split(numbered);
    const right = got.split(numbered);
    return (
      left.length === right.length &&
      left.every((part, index) => {
        const other = right[index] ?? '';
        // Every second part is a placeholder.
        return index % 2 === 0 ? part === other : this.#correspond(part, other);
      })
    );
  }

  #correspond(expected: string, got: string): boolean {
    if (kindOf(expected) !== kindOf(got)) return false;
    if (!this.#gotFor.has(expected) && !this.#expectedFor.has(got)) {
      this.#gotFor.set(expected, got);
      this.#expectedFor.set(got, expected);
    }
    return this.#gotFor.get(expected) === got;
  }
}

function kindOf(placeholder: string): string | undefined {
  return placeholder.split(':')[0];
}

/**
 * Sorts the parts of a message that come from map iteration, so `[b, a]` equals `[a, b]`. It also sorts the
 * managedFields of a quoted object, whose order depends on whether two writes fell in the same second.
 */
function inOrder(message: string): string {
  return message
    .replace(/(?<=\\"managedFields\\":\[).*?\}(?=\])/g, (list) =>
      list
        .split(/,(?=\{\\"manager\\")/)
        .sort()
        .join(),
    )
    .replace(/\[([^[\]]*, [^[\]]*)\]/g, (_, list: string) => `[${list.split(', ').sort().join(', ')}]`);
}

/** Sorts the causes, whose order is not fixed. Returns undefined if the response has none. */
function withSortedCauses(answer: JsonObject): JsonObject | undefined {
  const { body } = answer;
  if (!isJsonObject(body) || !isJsonObject(body['details']) || body['details']['causes'] === undefined)
    return undefined;
  const textOf = ({ field, reason, message }: JsonObject): string => JSON.stringify([field, reason, message]);
  const causes = [...jsonObjects(body['details']['causes'])].sort((a, b) => compareTexts(textOf(a), textOf(b)));
  return { ...answer, body: { ...body, details: { ...body['details'], causes } } };
}
