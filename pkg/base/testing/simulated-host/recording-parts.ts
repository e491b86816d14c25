// Replaces the parts that an entry point puts together with functions and classes that record their arguments.
import type { SimulatedHost } from './simulated-host.ts';

/** The exports of modules below pkg. A function is used as it is. An object lists the members of a recording part. */
export type ReplacedParts = Readonly<Record<string, Readonly<Record<string, object>>>>;

export interface PartRecorder {
  /** Returns a function or class that records its arguments, and whose result has these members. */
  readonly recordingPart: (name: string, members?: object) => (...args: unknown[]) => object;
  readonly replaceParts: (modules: ReplacedParts) => void;
}

/** These are the same everywhere, are random, or have tests of their own. */
const omittedFields =
  /^(clock|random|logger|signal|features|registry|source|tls|diskBytes|environment|env|metricsFormat|bootMs)$/;

export function partRecorder(host: SimulatedHost): PartRecorder {
  const partNames = new WeakMap<object, string>();

  function describeValue(key: string, value: unknown): unknown {
    if (omittedFields.test(key)) return undefined;
    if (typeof value === 'bigint') return String(value);
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
    if ('plural' in value)
      return 'metadataOnly' in value ? `${value.plural} (metadata: ${value.metadataOnly})` : value.plural;
    return partNames.get(value) ?? (value.constructor.name === 'Object' ? value : value.constructor.name);
  }

  function recordingPart(name: string, members: object = {}): (...args: unknown[]) => object {
    return function (...args) {
      host.record(`${name} ${JSON.stringify(args, describeValue).slice(1, -1)}`);
      const part = { name, close: () => undefined, ...members };
      partNames.set(part, name);
      return part;
    };
  }

  function replaceParts(modules: ReplacedParts): void {
    for (const [module, parts] of Object.entries(modules)) {
      const entries = Object.entries(parts).map(([name, part]) => [
        name,
        typeof part === 'function' ? part : recordingPart(name, part),
      ]);
      jest.doMock(`../../../${module}.ts`, () => Object.fromEntries(entries) as object);
    }
  }

  return { recordingPart, replaceParts };
}
