export interface YamlLimits {
  /** Size of the input; of a string, in UTF-16 units. */
  readonly bytesMax: number;
  /** Lexical tokens in one YAML document. The syntax tree takes about 200 bytes for each. */
  readonly tokensMax: number;
  /** Characters of one scalar in double quotes, which the package reads slowly and in one call. */
  readonly quotedLengthMax: number;
  /** Levels of nested maps and lists in YAML, also through aliases. JSON has the limit of `decode/json-text.ts`. */
  readonly depthMax: number;
  /** Keys and values in all YAML documents of the input, after aliases are expanded. */
  readonly valuesMax: number;
  /** Text that aliases add to all documents of the input. */
  readonly aliasBytesMax: number;
}

export const defaultYamlLimits: YamlLimits = {
  bytesMax: 64 * 2 ** 20,
  tokensMax: 2_000_000,
  quotedLengthMax: Infinity,
  depthMax: 500,
  valuesMax: 4_000_000,
  aliasBytesMax: 16 * 2 ** 20,
};

/** A longer key, with its quotes, must follow a question mark. */
export const keyLengthMax = 1024;
const longJsonKey = new RegExp(`"[^"]{${keyLengthMax - 1},}":`);

/** Reports whether a JSON parser may take the place of the YAML parser. */
export function mayBeJson(text: string): boolean {
  return /^\s*[{[]/.test(text) && !longJsonKey.test(text);
}
