import { at } from '../../../pkg/api/behavior.ts';
import { readJson } from '../../../pkg/api/decode/json-text.ts';
import { type JsonObject, textOrEmpty } from '../../../pkg/base/json.ts';
import { compare } from './compare.ts';
import type { Finding, Findings } from './findings.ts';
import type { Catalog } from './generate/catalog.ts';
import { Dice } from './generate/dice.ts';
import { minimize } from './minimize.ts';
import type { Part, Reply } from './part.ts';
import { play, sendToBoth } from './play.ts';
import type { Servers, SessionPair } from './servers.ts';
import { isWrite, type Step } from './step.ts';

export interface Run {
  readonly servers: Servers;
  readonly catalog: Catalog;
  readonly findings: Findings;
  readonly seed: number;
}

/** Ends a case whose later steps would only show the same difference again. */
class DivergedError extends Error {}

/** Runs cases until they have sent this many requests, or the time is over. Returns the new differences that repeat, minimized. */
export async function runPart(run: Run, part: Part, requests: number, limitMs: number): Promise<readonly Finding[]> {
  const { servers, findings, seed } = run;
  const end = findings.requests + requests;
  const endMs = performance.now() + limitMs;
  let cases = 0;
  const work = async (): Promise<void> => {
    while (findings.requests < end && performance.now() < endMs) {
      const origin = `${part.name} ${seed} ${cases++}`;
      await servers.withSessions((sessions) => runCase(run, part, origin, sessions));
    }
  };
  await Promise.all(Array.from({ length: part.concurrency }, work));
  const confirmed: Finding[] = [];
  const waiting = [...findings.takeNew()];
  const confirm = async (): Promise<void> => {
    for (let samples = waiting.shift(); samples !== undefined; samples = waiting.shift()) {
      const finding = await firstRepeatable(servers, part, samples);
      if (finding !== undefined) confirmed.push(finding);
    }
  };
  await Promise.all(Array.from({ length: part.concurrency }, confirm));
  return confirmed;
}

async function runCase({ catalog, findings }: Run, part: Part, origin: string, sessions: SessionPair): Promise<void> {
  const history: Step[] = [];
  const createdPaths = new Set<string>();
  const send = async (step: Step): Promise<Reply> => {
    const answers = await sendToBoth(sessions, step);
    const { upstream, coxswain } = answers;
    const differences = compare(step, answers);
    // Upstream rejects an apply that does not fit the schema with 500. That is no sign of a broken server.
    findings.countRequest(upstream.text.includes('failed to create typed patch object') ? 400 : upstream.status);
    if (differences.length > 0) findings.add(differences, origin, [...history, step], upstream);
    const isAccepted = upstream.status < 300 && differences.length === 0;
    const isAnyAccepted = upstream.status < 300 || coxswain.status < 300;
    if (isWrite(step) && isAnyAccepted && !isAccepted) throw new DivergedError();
    if (isAccepted && upstream.status === 201 && upstream.isWritten === true) {
      for (const path of createdPath(step)) createdPaths.add(path);
    }
    // A later step may refer to the resourceVersion or the continue token of a list.
    const isList = step.method === 'GET' && step.path.includes('limit=');
    if (step.until !== undefined || (isAccepted && (isWrite(step) || isList))) history.push(step);
    return { status: upstream.status, isAccepted, body: () => readJson(upstream.text) as JsonObject };
  };
  try {
    await part.generate({ dice: new Dice(origin), catalog, send });
    // A server could answer a write without storing it.
    for (const path of createdPaths) await send({ method: 'GET', path });
  } catch (err) {
    if (!(err instanceof DivergedError)) throw err;
  }
}

/** Returns the path of the object that a step has created, unless its name was generated. */
function createdPath({ method, path, body }: Step): readonly string[] {
  const [url = ''] = path.split('?');
  if (method !== 'POST') return [url];
  const name = textOrEmpty(at(body, 'metadata', 'name'));
  return name === '' ? [] : [`${url}/${encodeURIComponent(name)}`];
}

async function firstRepeatable(
  servers: Servers,
  part: Part,
  samples: readonly Finding[],
): Promise<Finding | undefined> {
  for (const sample of samples) {
    let finding: Finding | undefined;
    const stillDiffers = async (steps: readonly Step[]): Promise<boolean> => {
      const played = await play(servers, steps);
      const difference = played?.differences.find(({ signature }) => signature === sample.signature);
      if (difference !== undefined) finding = { ...sample, ...difference, steps, upstream: played?.upstream };
      return difference !== undefined;
    };
    if (!(await stillDiffers(sample.steps))) continue;
    await minimize(sample.steps, part.attemptsMax, stillDiffers);
    return finding;
  }
  process.stdout.write(`  Not repeatable: ${samples[0]?.signature} (${samples[0]?.origin})\n`);
  return undefined;
}
