import type { FaultKind } from '../faults.ts';
import type { Tampering } from '../member.ts';

/**
 * A deliberate bug, installed by tests only. It patches prototypes or replaces injected parts, never the product's
 * source.
 */
export interface Bug {
  readonly name: string;
  /** The checks that may detect it first. */
  readonly rules: readonly string[];
  /** One of them must detect it within this many seeds, starting from 1. */
  readonly seedsMax: number;
  /** The faults that reveal it; absent for those that the seed draws. */
  readonly faults?: readonly FaultKind[];
  /** The bug appears only when a snapshot is restored repeatedly. */
  readonly restores?: true;
  install(): InstalledBug;
}

export interface InstalledBug {
  readonly tampering: Tampering;
  remove(): void;
}

type AnyMethod = (...args: never[]) => unknown;
type MethodName<T> = { [K in keyof T]: T[K] extends AnyMethod ? K : never }[keyof T];

/** Replaces a method of a class by the result of `make`, which gets the original. */
export function patch<T extends object, K extends MethodName<T>>(
  prototype: T,
  name: K,
  make: (original: T[K]) => (this: T, ...args: Parameters<T[K] extends AnyMethod ? T[K] : never>) => unknown,
): InstalledBug {
  const original = prototype[name];
  prototype[name] = make(original) as unknown as T[K];
  return {
    tampering: {},
    remove: () => {
      prototype[name] = original;
    },
  };
}

export function tamper(tampering: Tampering): InstalledBug {
  return { tampering, remove: () => undefined };
}
