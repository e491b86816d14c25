import { formatTime } from '../../api/meta/time.ts';
import { defaultFeatures } from '../../api/testing/default-features.ts';
import { jobs, pods } from '../../client/resources.ts';
import type { Job } from '../../generated/types/batch-v1.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { withRig, type ControllerRig } from '../testing/rig.ts';
import { backoffLeftMs, continueStreak, noFailures } from './backoff.ts';
import { formatIndexes, parseIndexes } from './indexes.ts';
import { jobController } from './job-controller.ts';
import { planJob } from './plan.ts';
import { jobExpiryMs } from './ttl-after-finished-controller.ts';

const work = (spec: object): Job =>
  ({
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { namespace: 'x', name: 'j' },
    spec: {
      parallelism: 1,
      completions: 1,
      backoffLimit: 6,
      selector: { matchLabels: { job: 'j' } },
      template: {
        metadata: { labels: { job: 'j' } },
        spec: { restartPolicy: 'Never', containers: [{ name: 'c', image: 'i' }] },
      },
      ...spec,
    },
    status: {},
  }) as unknown as Job;
const status = (rig: ControllerRig): Partial<Job['status']> => rig.server.get(jobs, 'x/j')?.status ?? {};
const conditions = (rig: ControllerRig): string =>
  (status(rig).conditions ?? [])
    .map(({ type, status: value, reason }) => `${type}=${value} ${reason ?? ''}`)
    .join(', ');
function finish(rig: ControllerRig, phase: 'Succeeded' | 'Failed', accept: (pod: Pod) => boolean = () => true): void {
  for (const pod of rig.server.all(pods)) {
    if (pod.status.phase === 'Pending' && accept(pod))
      rig.server.change(
        pods,
        `x/${pod.metadata.name ?? ''}`,
        (old) =>
          ({
            ...old,
            status: {
              phase,
              containerStatuses: [{ name: 'c', state: { terminated: { finishedAt: '2020-01-01T00:00:00Z' } } }],
            },
          }) as unknown as Pod,
      );
  }
}

test('three completions with a parallelism of two: every success counts once, even if its pod is deleted', async () => {
  await withRig([jobController], async (rig) => {
    rig.server.seed(jobs, work({ parallelism: 2, completions: 3 }));
    await rig.until('two run', () => status(rig).active === 2 && rig.server.all(pods).length === 2);
    expect(rig.server.all(pods)[0]?.metadata).toMatchObject({
      generateName: 'j-',
      finalizers: ['batch.kubernetes.io/job-tracking'],
    });
    await rig.until('complete', () => {
      finish(rig, 'Succeeded');
      for (const pod of rig.server.all(pods))
        if (pod.status.phase === 'Succeeded' && pod.metadata.finalizers === undefined)
          rig.server.remove(pods, `x/${pod.metadata.name ?? ''}`);
      return conditions(rig) === 'SuccessCriteriaMet=True CompletionsReached, Complete=True CompletionsReached';
    });
    expect(status(rig)).toMatchObject({ succeeded: 3, ready: 0, terminating: 0, uncountedTerminatedPods: {} });
    expect(status(rig).completionTime).toBeDefined();
    await rig.until('the event', () => rig.events().includes('Completed: Job completed'));
    expect(rig.events().filter((text) => text.startsWith('SuccessfulCreate'))).toHaveLength(3);
  });
});

test('a job with more pods than one batch never reports more than exist', async () => {
  await withRig([jobController], async (rig) => {
    const reported: string[] = [];
    rig.server.store.collection('batch', 'v1', 'jobs').watchers.add(({ object }) => {
      const { active = 0 } = (object as unknown as Job).status;
      const present = rig.server.all(pods).length;
      if (active > present) reported.push(`${String(active)} of ${String(present)}`);
    });
    rig.server.seed(jobs, work({ parallelism: 502, completions: 502 }));
    await rig.until('all run', () => status(rig).active === 502);
    expect(reported).toEqual([]);
  });
});

test('an orphaned pod is adopted again and still counts; released pods and pods of a deleted job lose the finalizer', async () => {
  await withRig([jobController], async (rig) => {
    rig.server.seed(jobs, work({ parallelism: 2, completions: 2 }));
    await rig.until('two run', () => rig.server.all(pods).length === 2);
    const [first = '', second = ''] = rig.server.all(pods).map(({ metadata }) => `x/${metadata.name ?? ''}`);
    const check = (key: string): string => {
      const { ownerReferences = [], finalizers = [] } = rig.server.get(pods, key)?.metadata ?? {};
      return [...ownerReferences.map(({ kind }) => kind), ...finalizers].join(' ');
    };
    const orphan = (key: string): void => {
      rig.server.change(
        pods,
        key,
        ({ metadata: { ownerReferences: _, ...metadata }, ...old }) => ({ ...old, metadata }) as Pod,
      );
    };
    orphan(first);
    await rig.until('adopted, with the finalizer again', () => check(first) === 'Job batch.kubernetes.io/job-tracking');
    rig.server.change(pods, first, (old) => ({ ...old, metadata: { ...old.metadata, labels: {} } }));
    await rig.until('released and replaced', () => check(first) === '' && rig.server.all(pods).length === 3);
    const mine = rig.server
      .all(pods)
      .map(({ metadata }) => `x/${metadata.name ?? ''}`)
      .filter((key) => key !== first);
    expect(mine).toContain(second);
    rig.server.change(jobs, 'x/j', (old) => ({ ...old, metadata: { ...old.metadata, finalizers: ['orphan'] } }));
    rig.server.remove(jobs, 'x/j');
    for (const key of mine) orphan(key);
    await rig.until('finalizers removed', () => mine.every((key) => check(key) === ''));
  });
});

test('a job fails when the back-off limit is exceeded', async () => {
  await withRig([jobController], async (rig) => {
    rig.server.seed(jobs, work({ backoffLimit: 1 }));
    await rig.until('failed', () => {
      finish(rig, 'Failed');
      return conditions(rig) === 'FailureTarget=True BackoffLimitExceeded, Failed=True BackoffLimitExceeded';
    });
    expect(status(rig).failed).toBe(2);
    await rig.until('the event', () =>
      rig.events().includes('BackoffLimitExceeded: Job has reached the specified backoff limit'),
    );
  });
});

test('indexed job: one pod per index, a failed index is retried; a suspended job runs nothing', async () => {
  await withRig([jobController], async (rig) => {
    rig.server.seed(jobs, work({ parallelism: 3, completions: 3, completionMode: 'Indexed', suspend: true }));
    await rig.until('suspended', () => conditions(rig) === 'Suspended=True JobSuspended');
    expect(rig.server.all(pods)).toEqual([]);
    rig.server.change(jobs, 'x/j', (old) => ({ ...old, spec: { ...old.spec, suspend: false } }));
    await rig.until('three run', () => rig.server.all(pods).length === 3);
    expect(
      rig.server
        .all(pods)
        .map((pod) => pod.spec.hostname)
        .sort(),
    ).toEqual(['j-0', 'j-1', 'j-2']);
    finish(rig, 'Failed', (pod) => pod.spec.hostname === 'j-1');
    finish(rig, 'Succeeded', (pod) => pod.spec.hostname !== 'j-1');
    await rig.until('two done', () => status(rig).completedIndexes === '0,2');
    await rig.until('complete', () => {
      finish(rig, 'Succeeded');
      return conditions(rig).includes('Complete=True');
    });
    expect(status(rig)).toMatchObject({ succeeded: 3, failed: 1, completedIndexes: '0-2' });
  });
});

const ended = (
  name: string,
  phase: string,
  more: { readonly index?: number; readonly exitCode?: number; readonly annotations?: object } = {},
): Pod =>
  ({
    metadata: {
      namespace: 'x',
      name,
      uid: name,
      finalizers: ['batch.kubernetes.io/job-tracking'],
      annotations: {
        ...(more.index === undefined ? {} : { 'batch.kubernetes.io/job-completion-index': String(more.index) }),
        ...more.annotations,
      },
    },
    spec: {},
    status: {
      phase,
      containerStatuses: [
        {
          name: 'c',
          restartCount: 0,
          state: { terminated: { exitCode: more.exitCode ?? 0, finishedAt: '2020-01-01T00:00:00Z' } },
        },
      ],
    },
  }) as unknown as Pod;

test('pod failure policy: a failure is ignored, counted, or fails the job', () => {
  const rule = (action: string, values: readonly number[]): object => ({
    action,
    onExitCodes: { operator: 'In', values },
  });
  const job = work({
    podFailurePolicy: { rules: [rule('Ignore', [3]), rule('FailJob', [7])] },
    podReplacementPolicy: 'Failed',
  });
  const nowMs = Date.UTC(2021, 0, 1);
  expect(planJob(job, [ended('a', 'Failed', { exitCode: 3 })], nowMs, defaultFeatures)).toMatchObject({
    create: [undefined],
    status: { uncountedTerminatedPods: {} },
  });
  expect(planJob(job, [ended('a', 'Failed', { exitCode: 4 })], nowMs, defaultFeatures)).toMatchObject({
    create: [undefined],
    status: { uncountedTerminatedPods: { failed: ['a'] } },
  });
  expect(planJob(job, [ended('a', 'Failed', { exitCode: 7 })], nowMs, defaultFeatures).status.conditions).toMatchObject(
    [
      {
        type: 'FailureTarget',
        reason: 'PodFailurePolicy',
        message: 'Container c for pod x/a failed with exit code 7 matching FailJob rule at index 1',
      },
    ],
  );
});

test('back-off limit per index: the last failed pod is kept until its replacement exists, which takes over the count', () => {
  const job = work({ completionMode: 'Indexed', completions: 2, parallelism: 2, backoffLimitPerIndex: 1 });
  const nowMs = Date.UTC(2021, 0, 1);
  const fresh = planJob(job, [], nowMs, defaultFeatures);
  expect(fresh).toMatchObject({ create: [0, 1], status: { failedIndexes: '' } });
  expect(fresh.annotations.get(1)).toEqual({ 'batch.kubernetes.io/job-index-failure-count': '0' });
  const again = planJob(
    job,
    [ended('a', 'Failed', { index: 0 }), ended('b', 'Succeeded', { index: 1 })],
    nowMs,
    defaultFeatures,
  );
  expect(again).toMatchObject({
    create: [0],
    status: { completedIndexes: '1', failedIndexes: '', uncountedTerminatedPods: {} },
  });
  expect(again.annotations.get(0)).toEqual({ 'batch.kubernetes.io/job-index-failure-count': '1' });
  expect(again.release.map(({ metadata }) => metadata.name)).toEqual(['b']);
  const lost = planJob(
    job,
    [
      ended('a', 'Failed', { index: 0, annotations: { 'batch.kubernetes.io/job-index-failure-count': '1' } }),
      ended('b', 'Succeeded', { index: 1 }),
    ],
    nowMs,
    defaultFeatures,
  );
  expect(lost.status).toMatchObject({
    failedIndexes: '0',
    conditions: [{ type: 'FailureTarget', reason: 'FailedIndexes', message: 'Job has failed indexes' }],
    uncountedTerminatedPods: { failed: ['a'] },
  });
});

test('a success policy ends the job early; pods that still run count as failed only when the job fails', () => {
  const running = { ...ended('r', 'Running', { index: 1 }), status: { phase: 'Running' } } as Pod;
  const job = work({
    completionMode: 'Indexed',
    completions: 3,
    successPolicy: { rules: [{ succeededIndexes: '0' }] },
  });
  const plan = planJob(job, [ended('a', 'Succeeded', { index: 0 }), running], 0, defaultFeatures);
  expect(plan).toMatchObject({
    end: [{ metadata: { name: 'r' } }],
    remove: [],
    create: [],
    status: {
      conditions: [{ type: 'SuccessCriteriaMet', reason: 'SuccessPolicy', message: 'Matched rules at index 0' }],
      uncountedTerminatedPods: {},
    },
  });
  const late = planJob(
    { ...work({ activeDeadlineSeconds: 1 }), status: { startTime: '2019-12-31T23:59:00Z' } },
    [running],
    Date.UTC(2020, 0, 1),
    defaultFeatures,
  );
  expect(late).toMatchObject({
    end: [{ metadata: { name: 'r' } }],
    status: { active: 0, uncountedTerminatedPods: { failed: ['r'] } },
  });
});

test('deadlines and back-off determine the requeue delay', () => {
  const nowMs = Date.UTC(2020, 0, 1, 0, 0, 5);
  const failed = {
    metadata: { uid: 'u', finalizers: ['batch.kubernetes.io/job-tracking'] },
    spec: {},
    status: {
      phase: 'Failed',
      containerStatuses: [
        { name: 'c', restartCount: 0, state: { terminated: { finishedAt: '2020-01-01T00:00:00Z' } } },
      ],
    },
  } as unknown as Pod;
  expect(planJob(work({}), [failed], nowMs, defaultFeatures)).toMatchObject({
    create: [],
    requeueAfterMs: 5000,
    status: { uncountedTerminatedPods: { failed: ['u'] } },
  });
  expect(planJob(work({ activeDeadlineSeconds: 60 }), [], nowMs, defaultFeatures)).toMatchObject({
    create: [undefined],
    requeueAfterMs: 60_000,
  });
  expect(
    planJob(
      { ...work({ activeDeadlineSeconds: 60 }), status: { startTime: '2019-12-31T23:59:00Z' } },
      [],
      nowMs,
      defaultFeatures,
    ).status.conditions?.map(({ type }) => type),
  ).toEqual(['FailureTarget', 'Failed']);
});

test('only failures since the last success delay the next pod', () => {
  const at = (second: number): Pod =>
    ({
      metadata: {},
      spec: {},
      status: {
        containerStatuses: [{ name: 'c', state: { terminated: { finishedAt: formatTime(second * 1000) } } }],
      },
    }) as unknown as Pod;
  const three = continueStreak(noFailures, [], [at(1), at(2), at(3)]);
  expect([three, backoffLeftMs(three, 3000)]).toEqual([{ count: 3, lastMs: 3000 }, 40_000]);
  expect(backoffLeftMs(three, 3000, true)).toBe(1000);
  expect(continueStreak(three, [at(5)], [at(4), at(6)])).toEqual({ count: 1, lastMs: 6000 });
  expect(continueStreak(three, [at(5)], [])).toBe(noFailures);
  expect(continueStreak(three, [], [])).toBe(three);
});

test('lowering parallelism deletes the pods with the least progress', () => {
  const running = (name: string, readySince?: string): Pod =>
    ({
      metadata: { name, uid: name, creationTimestamp: '2020-01-01T00:00:00Z' },
      spec: { nodeName: 'n' },
      status: {
        phase: 'Running',
        conditions: readySince === undefined ? [] : [{ type: 'Ready', status: 'True', lastTransitionTime: readySince }],
      },
    }) as unknown as Pod;
  const pods = [running('old', '2020-01-01T00:00:01Z'), running('new', '2020-01-01T08:00:00Z'), running('unready')];
  const { remove } = planJob(work({ completions: 9, parallelism: 1 }), pods, Date.UTC(2020, 0, 2), defaultFeatures);
  expect(remove.map(({ metadata }) => metadata.name)).toEqual(['unready', 'new']);
});

test('indexes and expiry', () => {
  expect(formatIndexes(new Set([5, 1, 3, 4, 7, 8]))).toBe('1,3-5,7,8');
  expect([...parseIndexes('1,3-5,9', 6)]).toEqual([1, 3, 4, 5]);
  const ended = {
    ...work({ ttlSecondsAfterFinished: 10 }),
    status: { conditions: [{ type: 'Complete', status: 'True', lastTransitionTime: '1970-01-01T00:00:01Z' }] },
  } as Job;
  expect(jobExpiryMs(ended)).toBe(11_000);
  expect(jobExpiryMs(work({ ttlSecondsAfterFinished: 10 }))).toBeUndefined();
});
