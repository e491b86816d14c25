/**
 * Stands for a module, or a member of one, that a tab does not have: it can be imported, passed on and extended, and
 * throws when it is called.
 */
export function missing(name: string): unknown {
  const refuse = (): never => {
    throw new Error(`a browser tab has no ${name}`);
  };
  return new Proxy(function absent() {}, {
    get: (target, member) => {
      if (member === 'prototype') return target.prototype as unknown;
      if (member === '__esModule' || typeof member === 'symbol') return undefined;
      return missing(`${name}.${member}`);
    },
    apply: refuse,
    construct: refuse,
  });
}
