import type { GoInt } from './go-int.ts';

/** The position and source text of a node, for error messages. */
interface Positioned {
  readonly place: number;
  readonly text: string;
}

export type Operand =
  | (Positioned & { readonly kind: 'dot' | 'nil' })
  | (Positioned & { readonly kind: 'constant'; readonly value: string | boolean | number | GoInt })
  | (Positioned & { readonly kind: 'field'; readonly path: readonly string[] })
  | (Positioned & { readonly kind: 'variable'; readonly name: string; readonly path: readonly string[] })
  | (Positioned & { readonly kind: 'chain'; readonly from: Operand; readonly path: readonly string[] })
  | (Positioned & { readonly kind: 'function'; readonly name: string })
  | Pipe;

/** A function call or a single value. */
export interface PipeStep extends Positioned {
  readonly first: Operand;
  readonly rest: readonly Operand[];
}

/** A pipeline such as `$x := .a | len`. Each command gets the previous result as its last argument. */
export interface Pipe extends Positioned {
  readonly kind: 'pipe';
  readonly names: readonly string[];
  /** True for `=`, and false for `:=`. */
  readonly assigns: boolean;
  readonly commands: readonly PipeStep[];
}

export type Node =
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'action'; readonly pipe: Pipe }
  | {
      readonly kind: 'if' | 'with' | 'range';
      readonly pipe: Pipe;
      readonly body: readonly Node[];
      readonly otherwise: readonly Node[];
    }
  | (Positioned & { readonly kind: 'template'; readonly name: string; readonly pipe: Pipe | undefined })
  | { readonly kind: 'break' | 'continue' };

export type Templates = ReadonlyMap<string, readonly Node[]>;
