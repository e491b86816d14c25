// Runs generated pods under Coxswain's kubelet on one node and under upstream's on another, and compares them.
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { Event, Pod } from '../../../pkg/generated/types/core-v1.ts';
import { createNamespace, driver, json, kubectl, repository, tryKubectl } from './cluster.ts';
import { type GeneratedPod, generatePod, podMetadata } from './kubelets/generate-pod.ts';
import { podObjects } from './kubelets/generate-volumes.ts';
import { anonymize, containerStatuses, containerView, flatten, hasEnded, hasSettled } from './kubelets/observe.ts';
import { upstreamKubelet, useUpstreamKubelet } from './kubelets/upstream-kubelet.ts';
import { useCluster } from './use-cluster.ts';

useCluster('shared');

const firstSeed = Number(process.env['SEED'] ?? 1);
const seedCount = Number(process.env['SEEDS'] ?? 20);
if (!Number.isInteger(firstSeed) || !Number.isInteger(seedCount) || firstSeed < 0 || seedCount < 1)
  throw new Error('SEED and SEEDS must be whole numbers, and SEEDS at least 1');
const batchSize = 10;
/** A stage ends when none of its remaining pods has matched for this long. */
const stageMsMax = Number(process.env['STAGE_SECONDS'] ?? 300) * 1000;

/** conda-forge has the kubelet of 1.34, where these gates do not yet have the defaults of 1.36. */
const upstreamFlags = [
  '--feature-gates=ContainerRestartRules=true',
  // Upstream updates volumes only when it syncs a pod, by default once a minute.
  '--sync-frequency=10s',
];

/** Lines that are not compared, each with the reason. */
const ignored: readonly RegExp[] = [
  // InPlacePodLevelResourcesVerticalScaling adds these fields in 1.36.
  /^status\.(allocatedResources|resources)\./,
  // From 1.37, the kubelet says why a pod has no sandbox.
  /^status\.conditions\.PodReadyToStartContainers\.(reason|message) /,
];

interface Side {
  readonly namespace: string;
  readonly node: string;
}

const [ownNode = '', upstreamNode = ''] = driver
  .nodes()
  .map(({ name }) => name)
  .sort()
  .slice(-2);
const ours: Side = { namespace: 'kubelet-coxswain', node: ownNode };
const theirs: Side = { namespace: 'kubelet-upstream', node: upstreamNode };

async function onBoth(run: (side: Side) => Promise<unknown>): Promise<void> {
  await Promise.all([ours, theirs].map(run));
}

async function send(verb: 'create' | 'replace', { namespace }: Side, items: readonly unknown[]): Promise<void> {
  const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
  const { code, stderr } = await tryKubectl([verb, `--namespace=${namespace}`, '--validate=false', '-f', '-'], list);
  if (code !== 0) throw new Error(`kubectl ${verb} failed: ${stderr}`);
}

async function list<T>({ namespace }: Side, ...args: readonly string[]): Promise<readonly T[]> {
  return (await json<{ readonly items: readonly T[] }>('get', ...args, `--namespace=${namespace}`)).items;
}

async function patchPods(side: Side, patch: object): Promise<void> {
  const names = (await list<Pod>(side, 'pods')).map(({ metadata }) => metadata.name ?? '');
  const flags = [`--namespace=${side.namespace}`, '--type=merge', `--patch=${JSON.stringify(patch)}`];
  if (names.length > 0) await kubectl('patch', 'pods', ...names, ...flags);
}

/** Returns the pod's status and what its running containers see, as lines. */
async function observe(side: Side, { fault }: GeneratedPod, pod: Pod): Promise<readonly string[]> {
  // Upstream forgets a finished container's previous run as soon as it has removed that run from the runtime.
  const finished = containerStatuses(pod).filter(({ state }) => state?.terminated !== undefined);
  const lines = flatten(pod.status, 'status')
    .filter((line) => !finished.some(({ name }) => line.includes(`.${name}.lastState.`)))
    .map((line) => anonymize(line, pod));
  if (fault === 'FailedMount') {
    const selector = `--field-selector=reason=FailedMount,involvedObject.uid=${pod.metadata.uid}`;
    for (const { message = '' } of await list<Event>(side, 'events', selector))
      if (message.includes('"wrong"') && !message.includes('failed to sync')) lines.push(`event: ${message}`);
  }
  for (const { name, state } of containerStatuses(pod))
    if (state?.running !== undefined) lines.push(...(await containerView(pod, name)));
  // After 1.34, the link to a token has the token's owner.
  const comparable = lines.map((line) => line.replace(/(?<= symbolic link 777 )\d+:/, 'OWNER:'));
  return [...new Set(comparable)].filter((line) => !ignored.some((pattern) => pattern.test(line)));
}

interface Stage {
  readonly name: string;
  /** Whether upstream's pod has reached the stage's final state, judged by its status and then by its files. */
  readonly isReached: (generated: GeneratedPod, pod: Pod) => boolean;
  readonly isComplete?: (generated: GeneratedPod, lines: readonly string[]) => boolean;
  /** Lines that are not compared in this stage. */
  readonly ignored?: RegExp;
}

/** Returns the differences of one pod, or undefined while upstream's pod is still changing. */
async function compare(stage: Stage, generated: GeneratedPod, own: Pod, upstream: Pod): Promise<string[] | undefined> {
  if (!stage.isReached(generated, upstream)) return undefined;
  const expected = await observe(theirs, generated, upstream);
  if (stage.isComplete?.(generated, expected) === false) return undefined;
  const actual = await observe(ours, generated, own);
  const only = (lines: readonly string[], others: readonly string[]): readonly string[] =>
    lines.filter((line) => !others.includes(line) && stage.ignored?.test(line) !== true);
  return [
    ...only(expected, actual).map((line) => `upstream: ${line}`),
    ...only(actual, expected).map((line) => `coxswain: ${line}`),
  ];
}

/**
 * Waits until each pod is in the stage's final state under upstream's kubelet, and looks the same under ours. Final
 * states do not change, so a slow host only delays the result. Returns the differences that remain at the deadline.
 */
async function differences(stage: Stage, batch: readonly GeneratedPod[]): Promise<readonly string[]> {
  const open = new Map<GeneratedPod, readonly string[]>(batch.map((generated) => [generated, []]));
  for (let endMs = Date.now() + stageMsMax; open.size > 0 && Date.now() < endMs; await delay(3000)) {
    const [own, upstream] = await Promise.all([list<Pod>(ours, 'pods'), list<Pod>(theirs, 'pods')]);
    for (const generated of open.keys()) {
      const find = (pods: readonly Pod[]): Pod => pods.find(({ metadata }) => metadata.name === generated.name) as Pod;
      const found = await compare(stage, generated, find(own), find(upstream));
      open.set(
        generated,
        found ?? [`upstream did not get there: ${anonymize(JSON.stringify(find(upstream).status), find(upstream))}`],
      );
      if (found?.length !== 0) continue;
      open.delete(generated);
      endMs = Date.now() + stageMsMax;
    }
  }
  return [...open].flatMap(([{ name }, lines]) => lines.map((line) => `${name} ${stage.name}, ${line}`));
}

const started: Stage = {
  name: 'started',
  isReached: hasSettled,
  isComplete: ({ fault }, lines) => fault !== 'FailedMount' || lines.some((line) => line.startsWith('event:')),
};
const updated: Stage = {
  name: 'updated',
  isReached: hasSettled,
  // A mount with a subPath keeps the old file.
  isComplete: (_, lines) => !lines.some((line) => /^\w+ \/m\/(?![^:]*sub-).*first-edition/.test(line)),
};
const deleted: Stage = {
  name: 'deleted',
  // Upstream forgets a deleted pod's objects while it still tries to mount them, which causes other events.
  ignored: /^event:/,
  isReached: (_, pod) => hasEnded(pod) && containerStatuses(pod).every(({ state }) => state?.running === undefined),
};

async function create(side: Side, batch: readonly GeneratedPod[]): Promise<void> {
  await send('create', side, [
    ...batch.flatMap(({ name }) => podObjects(name, 'first-edition')),
    ...batch.map(({ pod }) => ({ ...pod, spec: { ...pod.spec, nodeName: side.node } })),
  ]);
}

async function update(side: Side, batch: readonly GeneratedPod[]): Promise<void> {
  const objects = batch.map(({ name }) => podObjects(name, 'second-edition'));
  await send(
    'replace',
    side,
    objects.flatMap((each) => each.slice(0, 2)),
  );
  await send(
    'create',
    side,
    objects.flatMap((each) => each.slice(2)),
  );
  await kubectl('delete', 'configmaps,secrets', '--selector=edition=first-edition', `--namespace=${side.namespace}`);
  await patchPods(side, { metadata: podMetadata('second-edition') });
}

async function deletePods({ namespace }: Side, ...flags: readonly string[]): Promise<void> {
  await kubectl('delete', 'pods', '--all', `--namespace=${namespace}`, ...flags);
}

async function cleanUp(side: Side): Promise<void> {
  await deletePods(side, '--grace-period=1', '--wait=false');
  await patchPods(side, { metadata: { finalizers: null } });
  await deletePods(side, '--grace-period=1');
  await kubectl('delete', 'configmaps,secrets', '--selector=edition', `--namespace=${side.namespace}`);
}

const batches = Array.from({ length: Math.ceil(seedCount / batchSize) }, (_, index) => {
  const first = firstSeed + index * batchSize;
  return [first, Math.min(first + batchSize, firstSeed + seedCount) - 1] as const;
});

(existsSync(upstreamKubelet) ? describe : describe.skip)("compared with upstream's kubelet", () => {
  let restoreKubelet: (() => Promise<void>) | undefined;
  beforeAll(async () => {
    restoreKubelet = await useUpstreamKubelet(theirs.node, upstreamFlags);
    await onBoth(async ({ namespace }) => createNamespace(namespace));
  });
  afterAll(async () => {
    await kubectl('delete', 'namespace', ours.namespace, theirs.namespace, '--ignore-not-found').finally(
      restoreKubelet,
    );
  });

  test.each(batches)(
    'the pods of seeds %i to %i have the same statuses and files',
    async (first, last) => {
      const batch = Array.from({ length: last - first + 1 }, (_, index) => generatePod(first + index));
      const found: string[] = [];
      try {
        await onBoth(async (side) => create(side, batch));
        found.push(...(await differences(started, batch)));
        await onBoth(async (side) => update(side, batch));
        found.push(...(await differences(updated, batch)));
        await onBoth(async (side) => deletePods(side, '--wait=false'));
        found.push(...(await differences(deleted, batch)));
      } finally {
        await onBoth(cleanUp);
      }
      const directory = path.join(repository, '.cache/kubelets');
      for (const { name, pod } of batch) {
        const lines = found.filter((line) => line.startsWith(`${name} `));
        if (lines.length === 0) continue;
        mkdirSync(directory, { recursive: true });
        writeFileSync(path.join(directory, `${name}.json`), JSON.stringify({ differences: lines, pod }, undefined, 2));
      }
      expect(found).toEqual([]);
    },
    3 * batchSize * stageMsMax + 600_000,
  );
});
