import { asTyped, type KubeObject } from '../server/object.ts';
import type { Server } from '../server/server.ts';
import type { Lines } from './lines.ts';

export interface DescribeContext {
  readonly server: Server;
  readonly nowMs: number;
}

/** Writes the description of an object, except its events. */
export interface Describer {
  readonly describe: (lines: Lines, object: KubeObject, surroundings: DescribeContext) => Promise<void> | void;
  readonly hasEvents: boolean;
}

type Describe<T> = (lines: Lines, object: T, surroundings: DescribeContext) => Promise<void> | void;

export function withEvents<T extends object>(describe: Describe<T>): Describer {
  return { hasEvents: true, describe: (lines, object, around) => describe(lines, asTyped<T>(object), around) };
}

export function withoutEvents<T extends object>(describe: Describe<T>): Describer {
  return { ...withEvents(describe), hasEvents: false };
}
