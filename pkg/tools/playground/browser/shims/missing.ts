/**
 * Returns a placeholder for a module or export that browsers lack. It can be imported and extended, and throws when it
 * is called.
 */
export function missing(name: string): unknown {
  const fail = (): never => {
    throw new Error(`${name} is not available in a browser`);
  };
  return new Proxy(function absent() {}, {
    get: (target, property) => {
      if (property === 'prototype') return target.prototype as unknown;
      if (property === '__esModule' || typeof property === 'symbol') return undefined;
      return missing(`${name}.${property}`);
    },
    apply: fail,
    construct: fail,
  });
}
