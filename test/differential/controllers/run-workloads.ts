import { metadataOf } from '../../../pkg/api/meta/accessors.ts';
import { sleep, SystemClock } from '../../../pkg/base/clock.ts';
import { jsonObjects, type JsonObject, type JsonValue } from '../../../pkg/base/json.ts';
import { differencesOf, type Difference } from '../compare.ts';
import type { Finding } from '../findings.ts';
import { Dice } from '../generate/dice.ts';
import type { Run } from '../run-part.ts';
import type { SessionPair } from '../servers.ts';
import type { Session } from '../session.ts';
import { caseName, type Step } from '../step.ts';
import { kubeletSteps } from './simulated-kubelet.ts';
import { sorted, summaryOf, daemonNodes } from './summary.ts';
import { firstPod, workloadRounds, namespacePath } from './workload.ts';
import { sendToBoth } from '../play.ts';
import { knownDifference } from '../known-differences.ts';

const clock = new SystemClock();
const concurrency = 8;
const pollIntervalMs = 700;
/** Equal states count after a few polls without a change. Different ones get the time for a back-off to end. */
const quietPolls = { equal: 2, different: 25 };
const pollsMax = 120;
/** Upstream's own result can depend on timing, so a difference counts only if it shows in each of these runs. */
const repetitions = 3;

/** The resources to observe, each with a pattern for the steps that can lead to its objects. */
const observed: readonly (readonly [prefix: string, resource: string, cause?: RegExp])[] = [
  ['api/v1', 'pods', /^/],
  ['api/v1', 'persistentvolumeclaims', /volumeClaim|volumeclaims/],
  ['api/v1', 'resourcequotas'],
  ['api/v1', 'endpoints', /\/services/],
  ['apis/discovery.k8s.io/v1', 'endpointslices', /\/services/],
  ['apis/policy/v1', 'poddisruptionbudgets'],
  ['apis/batch/v1', 'jobs'],
  ['apis/apps/v1', 'deployments'],
  ['apis/apps/v1', 'replicasets', /replicasets|deployments/],
  ['apis/apps/v1', 'statefulsets'],
  ['apis/apps/v1', 'daemonsets'],
  ['apis/apps/v1', 'controllerrevisions', /statefulsets|daemonsets/],
];

async function list({ client, name }: Session, prefix: string, resource: string): Promise<readonly JsonObject[]> {
  const { text } = await client.send({ method: 'GET', path: `/${prefix}/namespaces/${name}/${resource}` });
  return jsonObjects((JSON.parse(text) as JsonObject)['items']);
}

/** Acts as the kubelet once, and returns the summaries of the namespace. */
async function observe(session: Session, steps: string): Promise<JsonObject> {
  const state: Record<string, JsonValue> = {};
  for (const [prefix, resource, cause] of observed) {
    if (!(cause?.test(steps) ?? steps.includes(resource))) continue;
    const objects = await list(session, prefix, resource);
    state[resource] = sorted(objects.map((object) => summaryOf(resource, object)));
    if (resource !== 'pods') continue;
    state['daemonNodes'] = daemonNodes(objects);
    for (const step of objects.flatMap(kubeletSteps)) await session.client.send(step);
  }
  return JSON.parse(JSON.stringify(state).replaceAll(session.name, caseName)) as JsonObject;
}

async function send(session: Session, step: Step): Promise<void> {
  const text = JSON.stringify(step);
  const pods = text.includes(firstPod) ? await list(session, 'api/v1', 'pods') : [];
  const [first] = sorted(pods.map((pod) => [summaryOf('pods', pod), metadataOf(pod)['name'] ?? ''])) as string[][];
  await session.send(JSON.parse(text.replaceAll(firstPod, first?.[1] ?? 'none')) as Step);
}

async function settle({ upstream, coxswain }: SessionPair, steps: readonly Step[]): Promise<readonly Difference[]> {
  const text = JSON.stringify(steps);
  let differences: readonly Difference[] = [];
  let previous = '';
  let quiet = 0;
  for (let polls = 0; polls < pollsMax && quiet < quietPolls[differences.length > 0 ? 'different' : 'equal']; polls++) {
    await sleep(clock, pollIntervalMs);
    const states = await Promise.all([observe(upstream, text), observe(coxswain, text)]);
    differences = differencesOf('settled state', ...states);
    quiet = JSON.stringify(states) === previous ? quiet + 1 : 0;
    previous = JSON.stringify(states);
  }
  return differences;
}

interface Outcome {
  readonly differences: readonly Difference[];
  readonly steps: readonly Step[];
}

/** Stops at the first round after which the states differ. */
async function runWorkload({ findings }: Run, origin: string, sessions: SessionPair): Promise<Outcome> {
  const steps: Step[] = [];
  let differences: readonly Difference[] = [];
  for (const round of workloadRounds(new Dice(origin))) {
    for (const step of round) await Promise.all([send(sessions.upstream, step), send(sessions.coxswain, step)]);
    steps.push(...round);
    findings.settledStates++;
    differences = await settle(sessions, steps);
    if (differences.length > 0) break;
  }
  // Without a kubelet, the remaining pods would keep the namespace controllers busy.
  const removal: Step = { method: 'DELETE', path: `${namespacePath}/pods`, body: { gracePeriodSeconds: 0 } };
  await sendToBoth(sessions, removal);
  return { differences, steps };
}

/** Starts the controllers and schedulers, and compares the states in which they leave generated workloads. */
export async function runWorkloads(run: Run, count: number, limitMs: number): Promise<readonly Finding[]> {
  const { servers, findings, seed } = run;
  servers.startControllers();
  const endMs = performance.now() + limitMs;
  let cases = 0;
  const work = async (): Promise<void> => {
    while (cases < count && performance.now() < endMs) {
      const origin = `controllers ${seed} ${cases++}`;
      for (let repetition = 1; repetition <= repetitions; repetition++) {
        const { differences, steps } = await servers.withSessions((sessions) => runWorkload(run, origin, sessions));
        if (differences.length === 0) break;
        const isKnown = differences.every((each) => knownDifference(each, steps) !== undefined);
        if (!isKnown && repetition < repetitions) continue;
        findings.add(differences, origin, steps);
        break;
      }
    }
  };
  await Promise.all(Array.from({ length: concurrency }, work));
  return findings.takeNew().flatMap((samples) => samples.slice(0, 1));
}
