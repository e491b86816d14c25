import { appendFileSync } from 'node:fs';
import path from 'node:path';
import { OrdinaryUser } from '../../../support/ordinary-user.ts';
import { TestCluster } from '../../../support/test-cluster.ts';
import { growthFailures, type NamedTrend, type Tolerance, trendOf, trendTable } from '../trend.ts';
import { type IdleUsage, idleUsage } from './idle-usage.ts';
import { waitForApplication, workOneDay } from './working-day.ts';

export interface WeekOptions {
  readonly minutes: number;
  readonly clusterFlags: readonly string[];
  readonly outputDirectory: string;
}

const tolerances: Readonly<Record<keyof IdleUsage, Tolerance>> = {
  // etcd's log grows in segments of 64 MB.
  diskMb: { absolute: 80, relative: 0 },
  memoryMb: { absolute: 24, relative: 0.15 },
  cpuMillicores: { absolute: 20, relative: 0.5 },
  processes: { absolute: 2, relative: 0 },
};

/** Each phase has at least this many rounds, however short the run. Samples of an idle cluster vary little. */
const roundsMin = 6;
/** The rest of the time goes to restarts. They come last, because a restart hides a leak of memory. */
const workShare = 0.75;

/** Uses a cluster as a developer without root does. Returns a line for each measure that keeps growing. */
export async function runWeek(options: WeekOptions): Promise<readonly string[]> {
  const cluster = new TestCluster({ user: new OrdinaryUser() });
  const durationMs = options.minutes * 60_000;

  const repeat = async (phase: string, phaseMs: number, act: (round: number) => Promise<void>) => {
    const startMs = performance.now();
    const samples: IdleUsage[] = [];
    while (samples.length < roundsMin || performance.now() - startMs < phaseMs) {
      await act(samples.length + 1);
      const usage = await idleUsage(cluster);
      samples.push(usage);
      appendFileSync(path.join(options.outputDirectory, 'week.jsonl'), `${JSON.stringify({ phase, ...usage })}\n`);
      process.stdout.write(`${phase} ${samples.length}: ${usageText(usage)}\n`);
    }
    return usageTrends(phase, samples);
  };

  try {
    process.stdout.write('Creating a cluster without root\n');
    await cluster.create('--workers=1', ...options.clusterFlags);
    const days = await repeat('day', durationMs * workShare, (day) => workOneDay(cluster, day));
    const restarts = await repeat('restart', durationMs * (1 - workShare), async () => {
      await cluster.coxswain(['stop']);
      await cluster.coxswain(['start']);
      await waitForApplication(cluster);
    });
    process.stdout.write(trendTable([...days, ...restarts]));
    return growthFailures([...days, ...restarts]);
  } finally {
    await cluster.remove();
  }
}

function usageText({ diskMb, memoryMb, cpuMillicores, processes }: IdleUsage): string {
  return `${diskMb} MB of disk, ${memoryMb.toFixed(0)} MB of memory, ${cpuMillicores.toFixed(0)}m CPU, ${processes} processes`;
}

function usageTrends(phase: string, samples: readonly IdleUsage[]): readonly NamedTrend[] {
  return (Object.keys(tolerances) as (keyof IdleUsage)[]).map((measure) => {
    // Rounds take about equally long, so their numbers stand for the time.
    const points = samples.map((sample, round) => ({ seconds: round, value: sample[measure] }));
    return { name: `${measure} after each ${phase}`, ...trendOf(points, tolerances[measure], roundsMin) };
  });
}
