/** The forms in which a program may write the value of a Secret. */
import { attempt } from '../../base/errors.ts';

/** Shorter values, such as `1` or `no`, would hide unrelated text. */
export const hiddenCharsMin = 4;
/** A shorter part of a base64 text could be there by chance. */
const encodedCharsMin = 8;

/** A credential in a configuration file or a connection string. */
const assignment =
  /(?:pass|pwd|secret|token|key|auth)\w{0,40}["']? ?[=:] ?(?:"((?:[^"\\]|\\.)*)"|'([^']*)'|([^\s"']+))/gi;
const passwordInUrl = /:\/\/[^\s:/]*:([^\s@]+)@/g;

const binaryString = (text: string): string =>
  Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join('');

/** Returns the value itself, its lines, and the credentials in it. */
function partsOf(value: string): readonly string[] {
  const lines = value.split('\n').map((line) => line.trim());
  const assigned = lines
    .flatMap((line) => [...line.matchAll(assignment)])
    .flatMap(
      ([, doubleQuoted, singleQuoted, bare = '']) => doubleQuoted ?? singleQuoted ?? [bare, ...bare.split(/[;&,]/, 1)],
    );
  const passwords = [...value.matchAll(passwordInUrl)].flatMap(([, password = '']) => [
    password,
    attempt(() => decodeURIComponent(password)) ?? password,
  ]);
  return [...lines, ...assigned, ...passwords];
}

/** Returns a text as it is in a JSON string and in a URL. Go's JSON also escapes three characters of HTML. */
function escapedForms(text: string): readonly string[] {
  if (/^[\w.-]*$/.test(text)) return [];
  const json = JSON.stringify(text).slice(1, -1);
  const goJson = json.replaceAll(/[<>&]/g, (character) => `\\u00${character.charCodeAt(0).toString(16)}`);
  const component = attempt(() => encodeURIComponent(text)) ?? text;
  const strictComponent = component.replaceAll(
    /[!'()*]/g,
    (character) => `%${character.charCodeAt(0).toString(16).toUpperCase()}`,
  );
  return [json, goJson, component, strictComponent, strictComponent.replaceAll('%20', '+')];
}

/** Returns the value in base64, alone and at each offset in a longer text, such as the `user:password` of HTTP. */
function base64Forms(value: string): readonly string[] {
  const bytes = binaryString(value);
  const inner = [0, 1, 2].map((offset) => {
    // The characters at both ends also depend on the neighboring bytes.
    const start = Math.ceil((offset * 4) / 3);
    const end = Math.floor(((offset + bytes.length) * 4) / 3);
    return btoa(' '.repeat(offset) + bytes).slice(start, end);
  });
  return [btoa(bytes), ...inner.filter(({ length }) => length >= encodedCharsMin)];
}

const isWorthHiding = (text: string): boolean => text.length >= hiddenCharsMin && !/^(true|false|null)$/i.test(text);

export function secretForms(value: string): ReadonlySet<string> {
  if (!isWorthHiding(value.trim())) return new Set();
  const parts = partsOf(value).filter(isWorthHiding);
  return new Set([...parts, ...parts.flatMap(escapedForms), ...base64Forms(value)]);
}
