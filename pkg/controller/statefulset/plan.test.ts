import { featuresOfVersion } from '../../api/features/features-of-version.ts';
import { defaultFeatures } from '../../api/testing/default-features.ts';
import { instruments } from '../../base/metrics/instruments.ts';
import type { StatefulSet } from '../../generated/types/apps-v1.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { forgetAvailability, recordAvailability } from './availability-metrics.ts';
import { statefulStatus, statefulSteps, type StatefulView } from './plan.ts';

/**
 * Builds a view from text such as `0 1! 2~ 3x 4+`: pods by ordinal, of the current revision; ! is not ready, ~ is being
 * deleted, x has failed, + has the new revision.
 */
function view(pods: string, spec: object = {}): StatefulView {
  const set = {
    metadata: { name: 'ss', generation: 1 },
    spec: { replicas: 3, updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition: 0 } }, ...spec },
  } as unknown as StatefulSet;
  const parsed = pods
    .split(' ')
    .filter((text) => text !== '')
    .map((text) => {
      const name = `ss-${parseInt(text, 10)}`;
      const [unready, going, failed] = [text.includes('!'), text.includes('~'), text.includes('x')];
      return {
        metadata: {
          name,
          uid: name,
          labels: {
            'statefulset.kubernetes.io/pod-name': name,
            'controller-revision-hash': text.includes('+') ? 'new' : 'old',
          },
          ...(going ? { deletionTimestamp: '2020-01-01T00:00:00Z' } : {}),
        },
        spec: {},
        status: {
          phase: failed ? 'Failed' : 'Running',
          conditions: [{ type: 'Ready', status: unready || failed ? 'False' : 'True' }],
        },
      } as unknown as Pod;
    });
  return {
    set,
    pods: parsed,
    currentRevision: 'old',
    updateRevision: spec === unchanged ? 'old' : 'new',
    nowMs: 0,
    features: defaultFeatures,
  };
}
const unchanged = {};

const steps = (of: StatefulView): string =>
  statefulSteps(of)
    .map((step) =>
      step.kind === 'create' ? `+${step.ordinal} ${step.revision}` : `${step.kind} ${step.pod.metadata.name ?? ''}`,
    )
    .join(', ');

describe('next steps of a StatefulSet', () => {
  const parallel = { podManagementPolicy: 'Parallel' };
  test.each<[string, string, object, string]>([
    ['creates the first missing pod', '0', {}, '+1 new'],
    ['waits for a pod that is not ready', '0!', {}, ''],
    ['replaces a failed pod before it continues', '0 1x', {}, 'delete ss-1'],
    [
      'recreates pods below the partition with the old revision',
      '0+ 2+',
      { updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition: 2 } } },
      '+1 old',
    ],
    [
      'ordinals may start at another number; pods below it are deleted last',
      '0 5 6',
      { replicas: 2, ordinals: { start: 5 } },
      'delete ss-0',
    ],
    ['updates from the highest ordinal', '0 1 2', {}, 'delete ss-2'],
    ['updates one pod at a time', '0 1 2!+', {}, ''],
    ['OnDelete: does not update pods', '0 1 2', { updateStrategy: { type: 'OnDelete' } }, ''],
    ['scales down from the highest ordinal', '0 1 2', { replicas: 0 }, 'delete ss-2'],
    ['scales down when only the highest pod is not ready', '0 1 2!', { replicas: 0 }, 'delete ss-2'],
    ['does not scale down when lower pods are not ready either', '0! 1! 2!', { replicas: 0 }, ''],
    ['continues when the highest pod is ready again', '0! 1! 2', { replicas: 0 }, 'delete ss-2'],
    ['waits for a pod that is being deleted', '0 1 2~', { replicas: 1 }, ''],
    [
      'parallel: creates and deletes all at once, ready or not',
      '0! 4! 5~',
      { ...parallel },
      '+1 new, +2 new, delete ss-4, delete ss-0',
    ],
    [
      'parallel: updates one pod at a time, also while scaling down',
      '0 1 2 3!',
      { ...parallel },
      'delete ss-3, delete ss-2',
    ],
    ['parallel: no update before failed pods are replaced', '0 1 2x', { ...parallel }, 'delete ss-2'],
  ])('%s', (_, pods, spec, expected) => {
    expect(steps(view(pods, spec))).toBe(expected);
  });

  test('an adopted pod gets the label with its name', () => {
    const adopted = view('0 1 2', unchanged);
    const [first, ...others] = adopted.pods as [Pod, ...Pod[]];
    expect(
      steps({
        ...adopted,
        pods: [{ ...first, metadata: { ...first.metadata, labels: { 'controller-revision-hash': 'old' } } }, ...others],
      }),
    ).toBe('name ss-0');
  });
});

test('an update is complete when all pods are updated and ready; with OnDelete, 1.36 keeps the current revision', () => {
  const revision = (spec: object): string | undefined =>
    statefulStatus({ ...view('0+ 1+ 2+', spec), features: featuresOfVersion('1.36') }, []).currentRevision;
  expect([
    revision({}),
    revision({ updateStrategy: { type: 'OnDelete' } }),
    statefulStatus(view('0 1+ 2+'), []).currentRevision,
  ]).toEqual(['new', 'old', 'old']);
});

describe('in 1.37', () => {
  const features = featuresOfVersion('1.37');
  const rolling = (maxUnavailable: number | string, more: object = {}, partition = 0): object => ({
    replicas: 5,
    updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition, maxUnavailable } },
    ...more,
  });
  const parallel = { podManagementPolicy: 'Parallel' };

  test.each<[string, string, object, string]>([
    ['deletes maxUnavailable pods at once', '0 1 2 3 4', rolling(2), 'delete ss-4, delete ss-3'],
    ['rounds a percentage down', '0 1 2 3 4', rolling('59%'), 'delete ss-4, delete ss-3'],
    ['always updates at least one pod', '0 1 2 3 4', rolling('1%'), 'delete ss-4'],
    ['stops at the partition', '0 1 2 3 4', rolling(3, {}, 4), 'delete ss-4'],
    [
      'counts the partition from the first ordinal',
      '1 2 3 4 5',
      rolling(3, { ordinals: { start: 1 } }, 4),
      'delete ss-5',
    ],
    ['with OrderedReady, recreates pods one at a time', '0 1 2', rolling(2), '+3 new'],
    ['with OrderedReady, waits for the whole batch', '0 1 2 3+ 4+!', rolling(2), ''],
    ['with Parallel, uses the remaining budget', '0 1 2 3+ 4+!', rolling(2, parallel), 'delete ss-2'],
    ['counts missing and terminating pods', '0 1 2 3~', rolling(2, parallel), '+4 new'],
    ['counts unavailable pods below the partition', '0! 1 2 3 4', rolling(2, parallel, 2), 'delete ss-4'],
    ['replaces unavailable old pods without a budget', '0! 1 2! 3 4', rolling(1, parallel), 'delete ss-2, delete ss-0'],
    ['deletes a failed old pod once', '0 1 2 3x 4', rolling(2, parallel), 'delete ss-3, delete ss-4'],
  ])('a rolling update %s', (_, pods, spec, expected) => {
    expect(steps({ ...view(pods, spec), features })).toBe(expected);
  });

  test('a ready pod uses the budget until minReadySeconds have passed', () => {
    const base = view('0 1 2 3 4+', rolling(1, { ...parallel, minReadySeconds: 60 }));
    const pods = base.pods.map((pod, ordinal): Pod => {
      const lastTransitionTime = ordinal === 4 ? '1970-01-01T00:10:00Z' : '1970-01-01T00:00:01Z';
      return { ...pod, status: { ...pod.status, conditions: [{ type: 'Ready', status: 'True', lastTransitionTime }] } };
    });
    expect([630_000, 661_000].map((nowMs) => steps({ ...base, pods, nowMs, features }))).toEqual(['', 'delete ss-3']);
  });

  test('maxUnavailable has no effect without the feature gate', () => {
    expect(steps({ ...view('0 1 2 3 4', rolling(2)), features: featuresOfVersion('1.36') })).toBe('delete ss-4');
  });

  test('an update with OnDelete completes when all pods are new', () => {
    const revision = (pods: string): string | undefined =>
      statefulStatus({ ...view(pods, { updateStrategy: { type: 'OnDelete' } }), features }, []).currentRevision;
    expect([revision('0 1+ 2+'), revision('0+ 1+ 2+')]).toEqual(['old', 'new']);
  });

  test('the budget and its use are metrics until the StatefulSet is deleted', async () => {
    const gauges = instruments().filter(({ name }) => name.startsWith('statefulset_controller_'));
    const values = async (): Promise<readonly number[]> =>
      (await Promise.all(gauges.map(async (gauge) => gauge.rows()))).flat().map(({ value }) => value);
    recordAvailability(view('0 1! 2', rolling(2)));
    expect(await values()).toEqual([2, 3]);
    forgetAvailability('ss');
    expect(await values()).toEqual([]);
  });
});

describe('the strategy Recreate', () => {
  const recreate = { updateStrategy: { type: 'Recreate' } };

  test.each([
    ['0 1! 2 3', 'delete ss-0, delete ss-1, delete ss-2, delete ss-3'],
    ['2~', ''],
    ['', '+0 new'],
    ['0+', '+1 new'],
  ])('with the pods %j, the steps are %j', (pods, expected) => {
    expect(steps(view(pods, recreate))).toBe(expected);
  });

  test('the condition Progressing follows the update', () => {
    const started = statefulStatus(view('0 1 2', recreate), []);
    const reasonWith = (pods: string): string | undefined => {
      const next = view(pods, recreate);
      return statefulStatus({ ...next, set: { ...next.set, status: started } }, []).conditions?.[0]?.reason;
    };
    expect(reasonWith('0+')).toBe('RecreateInProgress');
    expect(reasonWith('0+ 1+ 2+')).toBe('RecreateComplete');
    expect(statefulStatus(view('0+ 1+ 2+', recreate), []).conditions).toBeUndefined();
  });
});
