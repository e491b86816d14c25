import type { JsonValue } from '../../../pkg/base/json.ts';

/** `ns` and `rand` always exist. Steps capture other variables from responses. */
export type Variables = ReadonlyMap<string, string>;

/**
 * Replaces `${name}`, and `${repeat:x:300}` by 300 times x. Throws when a variable was never captured, because the
 * request would make no sense.
 */
export function fillText(text: string, variables: Variables): string {
  return text
    .replace(/\$\{repeat:([^:}]+):(\d+)\}/g, (_, part: string, times: string) => part.repeat(Number(times)))
    .replace(/\$\{(\w+)\}/g, (_, name: string) => {
      const value = variables.get(name);
      if (value === undefined) throw new Error(`variable \${${name}} was never captured`);
      return value;
    });
}

/** Replaces variables in all strings and keys. A string that consists of `${num:name}` becomes a number. */
export function fillValue(value: JsonValue, variables: Variables): JsonValue {
  if (typeof value === 'string') {
    const [, number] = /^\$\{num:(\w+)\}$/.exec(value) ?? [];
    return number === undefined ? fillText(value, variables) : Number(fillText(`\${${number}}`, variables));
  }
  if (Array.isArray(value)) return (value as readonly JsonValue[]).map((element) => fillValue(element, variables));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, field]) => [fillText(key, variables), fillValue(field as JsonValue, variables)]),
  );
}

/** Replaces the variables of transcripts and leaves every other `$` alone: shell scripts and templates have their own. */
export function fillScript(text: string, variables: Variables): string {
  return text.replace(/\$\{(?:ns|rand|dir)\}/g, (name) => fillText(name, variables));
}
