import type { JsonValue } from '../../base/json.ts';

export type PathNode =
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'value'; readonly value: JsonValue }
  | { readonly kind: 'field' | 'identifier'; readonly name: string }
  | {
      readonly kind: 'slice';
      readonly from?: number | undefined;
      readonly to?: number | undefined;
      readonly step?: number | undefined;
      readonly single: boolean;
    }
  | { readonly kind: 'wildcard' | 'recursive' | 'range' | 'end' }
  | { readonly kind: 'union'; readonly branches: readonly (readonly PathNode[])[] }
  | {
      readonly kind: 'filter';
      readonly left: readonly PathNode[];
      readonly operator: string;
      readonly right: readonly PathNode[];
    };

export class JsonPathSyntaxError extends Error {
  override readonly name = 'JsonPathSyntaxError';
}

/** Parses a template of literal text and actions in braces. Returns the nodes of each. Throws JsonPathSyntaxError. */
export function parseTemplate(template: string): readonly (readonly PathNode[])[] {
  const actions: (readonly PathNode[])[] = [];
  for (let at = 0; at < template.length;) {
    const open = template.indexOf('{', at);
    if (open !== at) {
      const end = open < 0 ? template.length : open;
      actions.push([{ kind: 'text', text: template.slice(at, end) }]);
      at = end;
      continue;
    }
    const reader = new ActionReader(template, open + 1);
    actions.push(reader.nodes());
    at = reader.at;
  }
  return actions;
}

const parseInside = (text: string): readonly PathNode[] => new ActionReader(`${text}}`, 0).nodes();

class ActionReader {
  at: number;
  readonly #text: string;
  constructor(text: string, at: number) {
    this.#text = text;
    this.at = at;
  }

  /** Reads up to and including the closing brace. */
  nodes(): readonly PathNode[] {
    const nodes: PathNode[] = [];
    for (;;) {
      const rest = this.#text.slice(this.at);
      const character = rest[0];
      if (character === '}') {
        this.at++;
        return nodes;
      }
      if (character === undefined || character === '\n' || character === '\r')
        throw new JsonPathSyntaxError('unclosed action');
      if (rest.startsWith('[?(')) nodes.push(this.#filter());
      else if (rest.startsWith('..')) {
        if (nodes.at(-1)?.kind === 'recursive') throw new JsonPathSyntaxError('invalid multiple recursive descent');
        nodes.push({ kind: 'recursive' });
        this.at += 2;
        if (/^[\p{L}\p{Nd}_]/u.test(rest.slice(2))) nodes.push(this.#field());
      } else if (character === ' ' || character === '@' || character === '$') this.at++;
      else if (character === '[') nodes.push(...this.#bracket());
      else if (character === '"' || character === "'") nodes.push({ kind: 'text', text: this.#quoted(character) });
      else if (character === '.') {
        this.at++;
        nodes.push(this.#field());
      } else if (/[-+\d]/.test(character)) nodes.push(this.#number());
      else if (/[\p{L}_]/u.test(character)) nodes.push(this.#identifier());
      else
        throw new JsonPathSyntaxError(
          `unrecognized character in action: U+${(character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')} '${character}'`,
        );
    }
  }

  /** Consumes the match of a sticky pattern. */
  #take(pattern: RegExp): string {
    pattern.lastIndex = this.at;
    const [text = ''] = pattern.exec(this.#text) ?? [];
    this.at += text.length;
    return text;
  }

  #field(): PathNode {
    const name = this.#take(/(?:\\[\s\S]|[^\\\s.,[\]$@{}])*/y);
    return name === '*' ? { kind: 'wildcard' } : { kind: 'field', name: name.replaceAll('\\', '') };
  }

  #identifier(): PathNode {
    const word = this.#take(/[^\s.,[\]$@{}]+/y);
    if (word === 'true' || word === 'false') return { kind: 'value', value: word === 'true' };
    if (word === 'range' || word === 'end') return { kind: word };
    return { kind: 'identifier', name: word };
  }

  #number(): PathNode {
    const text = this.#take(/[-+]?[\d.]*/y);
    const value = Number(text);
    if (text === '' || Number.isNaN(value)) throw new JsonPathSyntaxError(`cannot parse number ${text}`);
    return { kind: 'value', value };
  }

  #quoted(quote: string): string {
    const text = this.#take(quote === '"' ? /"(?:\\[^\n]|[^"\\\n])*"/y : /'(?:\\[^\n]|[^'\\\n])*'/y);
    if (text === '') throw new JsonPathSyntaxError('unterminated quoted string');
    const escapes: Readonly<Record<string, string>> = {
      n: '\n',
      t: '\t',
      r: '\r',
      a: '\x07',
      b: '\b',
      f: '\f',
      v: '\v',
    };
    return text.slice(1, -1).replace(/\\(.)/g, (_, letter: string) => escapes[letter] ?? letter);
  }

  #bracket(): readonly PathNode[] {
    const text = this.#take(/\[[^\]\n]*\]/y);
    if (text === '') throw new JsonPathSyntaxError('unterminated array');
    const inner = text.slice(1, -1);
    const parts = inner.split(',');
    if (parts.length > 1) return [{ kind: 'union', branches: parts.map((part) => parseInside(`[${part.trim()}]`)) }];
    const key = /^'([^']*)'$/.exec(inner)?.[1];
    if (key !== undefined) return parseInside(`.${key}`);
    if (inner === '*') return [{ kind: 'slice', single: false }];
    const slice = /^(-?\d*)(:-?\d*)?(:-?\d*)?$/.exec(inner);
    if (slice === null) throw new JsonPathSyntaxError(`invalid array index ${inner}`);
    const number = (part: string | undefined): number | undefined => {
      const digits = part?.replace(':', '') ?? '';
      return digits === '' ? undefined : Number(digits);
    };
    return [
      {
        kind: 'slice',
        from: number(slice[1]),
        to: number(slice[2]),
        step: number(slice[3]),
        single: slice[2] === undefined,
      },
    ];
  }

  #filter(): PathNode {
    const text = this.#take(/\[\?\((?:"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|[^)"'\n])*\)/y);
    if (text === '') throw new JsonPathSyntaxError('unterminated filter');
    if (this.#text[this.at++] !== ']') throw new JsonPathSyntaxError('unclosed array expect ]');
    const condition = text.slice(3, -1);
    const [, left = condition, operator = 'exists', right = ''] = /^([^!<>=]+)([!<>=]+)(.+?)$/.exec(condition) ?? [];
    return { kind: 'filter', left: parseInside(left), operator, right: parseInside(right) };
  }
}
