import { compare, type Difference } from './compare.ts';
import { knownDifference } from './known-differences.ts';
import type { Servers, SessionPair } from './servers.ts';
import type { AnswerPair, Step } from './step.ts';

export async function sendToBoth(sessions: SessionPair, step: Step): Promise<AnswerPair> {
  const [upstream, coxswain] = await Promise.all([sessions.upstream.send(step), sessions.coxswain.send(step)]);
  return { upstream, coxswain };
}

export interface Played extends AnswerPair {
  /** Those of the last step that are not known. */
  readonly differences: readonly Difference[];
  /** The last step has no known difference either. */
  readonly isEqual: boolean;
}

/** Sends the steps to both servers. Returns undefined if a step before the last is rejected. */
export function play(servers: Servers, steps: readonly Step[]): Promise<Played | undefined> {
  return servers.withSessions(async (sessions) => {
    for (const step of steps.slice(0, -1)) {
      const { upstream, coxswain } = await sendToBoth(sessions, step);
      if ([upstream, coxswain].some(({ status }) => status >= 400 && status !== step.until)) return undefined;
    }
    const last = steps.at(-1) as Step;
    const answers = await sendToBoth(sessions, last);
    const all = compare(last, answers);
    const context = { version: servers.version, steps, upstream: answers.upstream.text };
    const differences = all.filter((each) => knownDifference(each, context) === undefined);
    return { ...answers, differences, isEqual: all.length === 0 };
  });
}
