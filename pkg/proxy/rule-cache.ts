import type { RenderOptions } from './render-options.ts';
import type { ServicePortModel } from './service-model.ts';

/** Returns the cached result of `make` for this port, calling it on a miss. */
export type Remember<T> = (port: ServicePortModel, make: () => T) => T;

export const rememberNothing = <T>(_: ServicePortModel, make: () => T): T => make();

/** Caches the rules of each port until the options change, because most changes affect one of thousands of Services. */
export class RuleCache<T extends object> {
  #options = '';
  #rules = new WeakMap<ServicePortModel, T>();

  under(options: RenderOptions): Remember<T> {
    const text = JSON.stringify(options);
    if (text !== this.#options) this.#rules = new WeakMap();
    this.#options = text;
    const rules = this.#rules;
    return (port, make) => rules.getOrInsertComputed(port, make);
  }
}
