/** A word before expansion. For example, `"$HOME"/x` is a quoted variable followed by a literal. */
export type Word = readonly WordPart[];

export type WordPart =
  | { readonly kind: 'literal'; readonly text: string; readonly isQuoted: boolean }
  | { readonly kind: 'variable'; readonly name: string; readonly isQuoted: boolean; readonly modifier?: Modifier }
  /** `$(...)` or backticks. */
  | { readonly kind: 'command'; readonly script: Command; readonly isQuoted: boolean }
  /** `<(...)` */
  | { readonly kind: 'process'; readonly script: Command; readonly isQuoted: true }
  | { readonly kind: 'arithmetic'; readonly expression: Word; readonly isQuoted: boolean }
  /** Syntax that fails only when it is expanded, so that a script can define a function that it never calls. */
  | { readonly kind: 'invalid'; readonly message: string; readonly isQuoted: true };

/** The operation in a parameter expansion such as `${NAME:-word}`. */
export interface Modifier {
  /** `-`, `=`, `+`, `?`, `#`, `##`, `%`, `%%`, `/`, `//`, `slice` or `length`. */
  readonly operator: string;
  /** Whether an empty value is treated as unset. */
  readonly hasColon: boolean;
  readonly word: Word;
  /** The replacement of `/` and `//`, or the length of `slice`. */
  readonly second?: Word;
}

export interface Redirect {
  readonly descriptor: 0 | 1 | 2;
  readonly kind: 'read' | 'write' | 'append' | 'duplicate' | 'heredoc';
  /** A here-document's text is filled in when the parser reaches the end of the line. */
  target: Word;
}

export interface ListItem {
  readonly command: Command;
  /** The command's source text, for `jobs`. */
  readonly source: string;
  readonly separator: ';' | '&&' | '||' | '&';
}

export type Command =
  | {
      readonly kind: 'simple';
      readonly assignments: readonly (readonly [string, Word])[];
      readonly words: readonly Word[];
      readonly redirects: readonly Redirect[];
    }
  | { readonly kind: 'pipeline'; readonly commands: readonly Command[]; readonly isNegated: boolean }
  | { readonly kind: 'list'; readonly items: readonly ListItem[] }
  | { readonly kind: 'loop'; readonly isUntil: boolean; readonly test: Command; readonly body: Command }
  | { readonly kind: 'for'; readonly name: string; readonly words: readonly Word[]; readonly body: Command }
  | {
      readonly kind: 'if';
      readonly branches: readonly { readonly test: Command; readonly body: Command }[];
      readonly otherwise: Command | undefined;
    }
  | {
      readonly kind: 'case';
      readonly word: Word;
      readonly arms: readonly { readonly patterns: readonly Word[]; readonly body: Command }[];
    }
  | { readonly kind: 'function'; readonly name: string; readonly body: Command }
  | { readonly kind: 'subshell'; readonly body: Command }
  | { readonly kind: 'redirected'; readonly body: Command; readonly redirects: readonly Redirect[] };

export const literal = (text: string, isQuoted: boolean): WordPart => ({ kind: 'literal', text, isQuoted });

export class ShellSyntaxError extends Error {
  /** Whether more input could complete the script. An interactive shell then prompts for another line. */
  readonly isIncomplete: boolean;
  constructor(message: string, isIncomplete = false) {
    super(`syntax error: ${message}`);
    this.isIncomplete = isIncomplete;
  }
}
