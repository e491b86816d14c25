import { must } from '../../../../pkg/base/assert.ts';
import { type Random, randomInt } from '../../../../pkg/base/random.ts';

type Term = string | { readonly rule: string } | { readonly choices: Choices; readonly isOptional: boolean };
type Choices = readonly (readonly Term[])[];

export function pick<T>(random: Random, items: readonly T[]): T {
  return must(items[randomInt(random, 0, items.length)], 'the list is not empty');
}

export function chance(random: Random, percent: number): boolean {
  return randomInt(random, 0, 100) < percent;
}

/** Takes tokens off the list, up to the bracket that ends the choices. */
function parseChoices(tokens: string[]): Choices {
  const choices: Term[][] = [[]];
  for (let token = tokens.shift(); token !== undefined && token !== ')' && token !== ']'; token = tokens.shift()) {
    const terms = choices.at(-1) ?? [];
    if (token === '|') choices.push([]);
    else if (token === '(' || token === '[') terms.push({ choices: parseChoices(tokens), isOptional: token === '[' });
    else if (token.startsWith('$')) terms.push({ rule: token.slice(1) });
    else terms.push(token.startsWith('`') ? token.slice(1, -1) : token);
  }
  return choices;
}

/** Generates command lines from rules in the form of commands.txt. */
export class Grammar {
  readonly #rules = new Map<string, Choices>();

  constructor(text: string) {
    for (const [, name = '', body = ''] of text.matchAll(/^(\w+) = (.*)$/gm)) {
      const tokens = body.match(/`[^`]*`|[()[\]|]|[^\s()[\]|]+/g) ?? [];
      this.#rules.set(name, [...(this.#rules.get(name) ?? []), ...parseChoices([...tokens])]);
    }
  }

  generate(rule: string, random: Random): readonly string[] {
    return this.#expand(must(this.#rules.get(rule), `the rule ${rule} exists`), random);
  }

  #expand(choices: Choices, random: Random): readonly string[] {
    return pick(random, choices).flatMap((term) => {
      if (typeof term === 'string') return [term];
      if ('rule' in term) return this.generate(term.rule, random);
      return term.isOptional && !chance(random, 35) ? [] : this.#expand(term.choices, random);
    });
  }
}
