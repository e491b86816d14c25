import { parentPort, workerData } from 'node:worker_threads';
import { Campaign } from './campaign.ts';
import { CurrentInput } from './current-input.ts';
import { targets, type TargetRow } from './targets.ts';

export interface Assignment {
  readonly target: string;
  readonly seed: number;
  readonly shared: SharedArrayBuffer;
  /** Runs only this input. */
  readonly replay?: Uint8Array;
}

export interface Finding {
  readonly input: Uint8Array;
  readonly report: string;
}

async function fuzz({ target: name, seed, shared, replay }: Assignment): Promise<void> {
  const row = targets[name] as TargetRow;
  const target = await row.open();
  const campaign = new Campaign(target, seed);
  const current = new CurrentInput(shared);
  const reported = new Set<string>();
  for (let left = replay === undefined ? row.inputs : 1; left > 0; left--) {
    const input = replay === undefined ? campaign.next() : Buffer.from(replay);
    current.set(input);
    try {
      campaign.learn(input, await target.run(input));
    } catch (err) {
      const report = err instanceof Error ? (err.stack ?? err.message) : String(err);
      // One finding for each place that throws.
      const place = /\n +at .*\.(ts|cjs):.*/.exec(report)?.[0] ?? report;
      if (!reported.has(place)) parentPort?.postMessage({ input: Uint8Array.from(input), report } satisfies Finding);
      reported.add(place);
    }
  }
  await target.close?.();
  parentPort?.postMessage('done');
}

// A rejection ends the thread with an error, which the main thread reports.
void fuzz(workerData as Assignment);
