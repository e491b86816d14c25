import { readFileSync } from 'node:fs';
import path from 'node:path';

/** How long tasks waited: `total` in microseconds, the averages in percent of the last 10, 60 and 300 s. */
export interface WaitingTime {
  readonly total: number;
  readonly avg10: number;
  readonly avg60: number;
  readonly avg300: number;
}

/** `some`: at least one task waited; `full`: none of them could run. */
export interface WaitingTimes {
  readonly some: WaitingTime;
  readonly full: WaitingTime;
}

/** The kernel's pressure stall information by resource. Those that it does not measure are absent. */
export type Pressures = Readonly<Partial<Record<'cpu' | 'memory' | 'io', WaitingTimes>>>;

/** `directory` is a cgroup in the v2 hierarchy. */
export function readCgroupPressures(directory: string | undefined): Pressures {
  return directory === undefined ? {} : readPressures((resource) => path.join(directory, `${resource}.pressure`));
}

/** Reads the pressure file of each resource, for a cgroup or the whole host. */
export function readPressures(fileOf: (resource: string) => string): Pressures {
  return Object.fromEntries(
    (['cpu', 'memory', 'io'] as const).flatMap((resource) => {
      try {
        return [[resource, parsePressure(readFileSync(fileOf(resource), 'utf8'))]];
      } catch {
        // PSI is disabled in the kernel, or the cgroup is gone.
        return [];
      }
    }),
  );
}

/**
 * Parses lines like "some avg10=1.50 avg60=0.80 avg300=0.10 total=12345". Older kernels have no `full` line for CPU.
 */
export function parsePressure(text: string): WaitingTimes {
  const line = (kind: string): WaitingTime => {
    const words = text
      .split('\n')
      .find((each) => each.startsWith(`${kind} `))
      ?.split(' ');
    const of = (name: string): number =>
      Number(words?.find((word) => word.startsWith(`${name}=`))?.slice(name.length + 1) ?? 0);
    return { total: of('total'), avg10: of('avg10'), avg60: of('avg60'), avg300: of('avg300') };
  };
  return { some: line('some'), full: line('full') };
}
