import { decodeText } from '../../base/files/decode-text.ts';

export interface EnvFileOptions {
  readonly file: string;
  /** Returns the value for a line that has only a name. */
  readonly lookUp?: (name: string) => string | undefined;
  readonly allowsAnyName?: boolean;
  readonly reject: (message: string) => Error;
}

export const isEnvName = (name: string): boolean => /^[-._a-zA-Z][-._a-zA-Z0-9]*$/.test(name);

export const invalidEnvName = (name: string): string =>
  `${JSON.stringify(name)} is not a valid key name: a valid environment variable name must consist of alphabetic characters, digits, '_', '-', or '.', and must not start with a digit (e.g. 'my.env-name',  or 'MY_ENV.NAME',  or 'MyEnvName1', regex used for validation is '[-._a-zA-Z][-._a-zA-Z0-9]*')`;

function textOf(bytes: Uint8Array, { file, reject }: EnvFileOptions): string {
  try {
    return decodeText(bytes);
  } catch {
    const text = new TextDecoder().decode(bytes);
    const number = text.slice(0, text.indexOf('\ufffd')).split('\n').length;
    let start = 0;
    for (let line = 1; line < number; line++) start = bytes.indexOf(0x0a, start) + 1;
    const line = bytes.subarray(start, bytes.includes(0x0a, start) ? bytes.indexOf(0x0a, start) : bytes.length);
    throw reject(`env file ${file} contains invalid utf8 bytes at line ${String(number)}: [${line.join(' ')}]`);
  }
}

/** Reads KEY=VALUE lines, for --from-env-file and kustomize's `envs`. */
export function readEnvLines(bytes: Uint8Array, options: EnvFileOptions): readonly (readonly [string, string])[] {
  return textOf(bytes, options)
    .split(/\r?\n|\r$/)
    .map((line) => line.trimStart())
    .filter((line) => line !== '' && !line.startsWith('#') && !line.startsWith('='))
    .map((line) => {
      const at = line.indexOf('=');
      const key = at < 0 ? line : line.slice(0, at);
      if (options.allowsAnyName !== true && !isEnvName(key)) throw options.reject(invalidEnvName(key));
      return [key, at < 0 ? (options.lookUp?.(key) ?? '') : line.slice(at + 1)];
    });
}
