import type { Random } from '../../../pkg/base/random.ts';

/** A parser under test. */
export interface Target {
  /** Valid inputs from which mutation starts. */
  readonly seeds: readonly Buffer[];
  /** Fragments of the format that mutation inserts. */
  readonly tokens: readonly (string | Buffer)[];
  /** A mutation that keeps the input's syntax, so that the code behind the parser is reached. */
  readonly mutate?: (input: Buffer, random: Random) => Buffer;
  /**
   * Parses the input and returns a short description of the result. An input with a new description joins the corpus.
   * Throws when the parser misbehaves.
   */
  run(input: Buffer): string | Promise<string>;
  close?(): void | Promise<void>;
}

type ErrorClass = abstract new (...args: never[]) => Error;

/** Returns the message of an error that the parser documents, and rethrows any other. */
export function rejection(err: unknown, ...documented: readonly ErrorClass[]): string {
  if (documented.some((errorClass) => err instanceof errorClass)) return (err as Error).message;
  throw err;
}

export function utf8(texts: readonly string[]): readonly Buffer[] {
  return texts.map((text) => Buffer.from(text));
}

/** Splits a byte stream at positions that depend only on its content, as a network may. */
export function chunksOf(input: Buffer): readonly Buffer[] {
  const chunks: Buffer[] = [];
  for (let at = 0; at < input.length;) {
    const end = at + 1 + (input[at] as number) * (1 + (input.length >> 12));
    chunks.push(input.subarray(at, end));
    at = end;
  }
  return chunks;
}
