/** A word before its expansion: `"$HOME"/x` is a quoted variable and a text. */
export type Word = readonly WordPart[];

export type WordPart =
  | { readonly kind: 'text'; readonly text: string; readonly isQuoted: boolean }
  | { readonly kind: 'variable'; readonly name: string; readonly isQuoted: boolean; readonly change?: ValueChange }
  | { readonly kind: 'output'; readonly script: Command; readonly isQuoted: boolean }
  | { readonly kind: 'sum'; readonly text: Word; readonly isQuoted: boolean };

/** What `${NAME:-word}` and its like do: `-`, `=`, `+`, `?`, `#`, `##`, `%`, `%%`, `length`. */
export interface ValueChange {
  readonly operator: string;
  /** Whether an empty value counts as none. */
  readonly withEmpty: boolean;
  readonly word: Word;
}

export interface Redirect {
  readonly from: 0 | 1 | 2;
  readonly kind: 'read' | 'write' | 'append' | 'same' | 'text';
  readonly target: Word;
}

export interface Step {
  readonly command: Command;
  /** When the next one runs. `&`: at once. */
  readonly then: ';' | '&&' | '||' | '&';
}

export type Command =
  | {
      readonly kind: 'simple';
      readonly values: readonly (readonly [string, Word])[];
      readonly words: readonly Word[];
      readonly redirects: readonly Redirect[];
    }
  | { readonly kind: 'pipe'; readonly commands: readonly Command[]; readonly isNegated: boolean }
  | { readonly kind: 'list'; readonly steps: readonly Step[] }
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
