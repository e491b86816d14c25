import { setTimeout as delay } from 'node:timers/promises';
import { OptionError } from '../../../../pkg/base/option-error.ts';
import type { Finding, Findings } from '../findings.ts';
import { Dice } from '../generate/dice.ts';
import type { Servers } from '../servers.ts';
import { families } from './families/families.ts';
import type { Family, HistoryStep } from './history.ts';
import { type HistoryDifference, type Planes, playHistory } from './play-history.ts';
import { withPlanes } from './start-planes.ts';

const concurrency = 24;
/** No history starts while a controller needs longer to react, because it would only show late reactions. */
const overloadedMs = 1500;
const startIntervalMs = 1000;

export interface History {
  /** FAMILY:SEED */
  readonly id: string;
  readonly family: Family;
  readonly steps: readonly HistoryStep[];
}

export function historyOf(id: string): History {
  const [name = '', seed = ''] = id.split(':');
  const family = families[name];
  if (family === undefined || !/^-?\d+$/.test(seed)) {
    throw new OptionError(`a history is FAMILY:SEED, with one of the families ${Object.keys(families).join()}`);
  }
  return { id, family, steps: family.generate(new Dice(id)) };
}

/** Returns histories of all families in turn. */
export function generateHistories(seed: number, count: number): readonly History[] {
  const names = Object.keys(families);
  return Array.from({ length: count }, (_, index) => historyOf(`${names[index % names.length]}:${seed + index}`));
}

const print = (line: string): void => void process.stdout.write(`${line}\n`);

/** Plays histories until the time is over, and returns their new differences, one for each signature. */
export function runHistories(
  servers: Servers,
  findings: Findings,
  histories: readonly History[],
  limitMs: number,
): Promise<readonly Finding[]> {
  return withPlanes(servers, async (planes) => {
    const endMs = performance.now() + limitMs;
    const confirmed = new Map<string, Finding>();
    const running = new Set<Promise<void>>();
    const examine = async (history: History): Promise<void> => {
      const difference = await repeatableDifference(planes, findings, history);
      findings.histories++;
      if (findings.histories % 10 === 0) print(`  ${findings.histories} of ${histories.length} histories`);
      if (difference === undefined || confirmed.has(difference.signature)) return;
      const { signature, detail, step } = difference;
      confirmed.set(signature, {
        signature,
        detail: `${history.id}, step ${step}: ${detail}`,
        origin: history.id,
        requests: findings.requests,
        steps: [],
      });
    };
    for (const history of histories) {
      while (running.size >= concurrency || planes.some(({ roundTripMs }) => roundTripMs > overloadedMs)) {
        await Promise.race([delay(startIntervalMs), ...running]);
      }
      if (performance.now() > endMs) break;
      const examined = examine(history).then(() => void running.delete(examined));
      running.add(examined);
      await Promise.race([delay(startIntervalMs), examined]);
    }
    await Promise.all(running);
    return [...confirmed.values()];
  });
}

/**
 * Both control planes have races, so a difference counts if it shows in two of three runs. Both also break ties between
 * nodes at random, so another choice among equal nodes counts if it shows in five runs in a row. Every run is reported.
 */
async function repeatableDifference(
  planes: Planes,
  findings: Findings,
  history: History,
): Promise<HistoryDifference | undefined> {
  const counts = new Map<string, number>();
  const details = new Set<string>();
  for (let run = 1; run <= 3 || [...counts.values()].includes(run - 1); run++) {
    const { differences, settledStates, statuses } = await playHistory(planes, history.family, history.steps);
    const unknown = differences.filter(({ known }) => known === undefined);
    if (run === 1) {
      findings.settledStates += settledStates;
      for (const status of statuses) findings.countRequest(status);
      for (const { known } of differences) {
        if (known !== undefined) findings.knownCounts.add(known.reason);
      }
      if (unknown.length === 0) return undefined;
    }
    printRun(history, run, unknown);
    // If the sides have exchanged their results, both are possible on each side.
    if (unknown.some(({ detail }) => details.has(withSidesExchanged(detail)))) break;
    for (const { detail } of unknown) {
      if (withSidesExchanged(detail) !== detail) details.add(detail);
    }
    const choiceStep = unknown.find(isChoiceAmongEqualNodes)?.step;
    for (const difference of unknown) {
      const count = (counts.get(identityOf(difference)) ?? 0) + 1;
      counts.set(identityOf(difference), count);
      if (count >= (difference.step === choiceStep ? 5 : 2)) return difference;
    }
  }
  findings.unrepeatable.push(history.id);
  return undefined;
}

function withSidesExchanged(detail: string): string {
  return detail.replace(/: upstream (.*), Coxswain (.*)$/, ': upstream $2, Coxswain $1');
}

function isChoiceAmongEqualNodes({ signature, detail }: HistoryDifference): boolean {
  return signature === 'Pod other spec.nodeName' && /"NS-rank\d", Coxswain "NS-rank\d"$/.test(detail);
}

/** A detail can contain times, so only its choices among equal nodes have to repeat. */
function identityOf({ step, signature, detail }: HistoryDifference): string {
  return `${step} ${signature} ${detail.match(/NS-rank\d/g)?.join()}`;
}

function printRun({ id, steps }: History, run: number, differences: readonly HistoryDifference[]): void {
  const lines = [`  ${id}, run ${run}: ${differences.length} differences`];
  for (const [index, { signature, detail, step }] of differences.entries()) {
    if (step !== differences[index - 1]?.step) lines.push(`    After step ${step}, ${JSON.stringify(steps[step])}`);
    lines.push(`      ${signature}`, `        ${detail}`);
  }
  print(lines.join('\n'));
}
