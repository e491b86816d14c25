import type { Pod } from '../../generated/types/core-v1.ts';
import { podsToPreempt } from './preemption-victims.ts';

type Amounts = Readonly<Record<string, string>>;

function pod(name: string, requests: Amounts = {}, limits: Amounts = {}, priority = 0): Pod {
  const containers = [{ name: 'c', image: 'i', resources: { requests, limits } }];
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: { containers, priority }, status: {} };
}
const equal = { cpu: '1', memory: '1Gi' };
const [idle, guaranteed] = [pod('idle'), pod('guaranteed', equal, equal)];
const [small, medium, large] = [
  pod('small', { cpu: '100m' }),
  pod('medium', { cpu: '300m' }),
  pod('large', { cpu: '1' }),
];
const disk = pod('disk', { memory: '1Gi' });
const critical = pod('critical', {}, {}, 2_000_001_000);

test.each<readonly [string, Readonly<Record<string, number>>, readonly Pod[], readonly string[] | undefined]>([
  ['the smallest one that is enough', { cpu: 250 }, [small, large, medium, idle], ['medium']],
  ['the fewest, not the smallest', { cpu: 350 }, [small, medium, large], ['large']],
  ['nobody without anything to give back', { cpu: 1000 }, [idle, large], ['large']],
  ['a guaranteed one only if the others are not enough', { cpu: 1000 }, [guaranteed, large], ['large']],
  [
    'of a guaranteed one and others, only those needed',
    { cpu: 1100 },
    [guaranteed, small, medium],
    ['small', 'guaranteed'],
  ],
  ['an idle one for a place among the pods', { pods: 1 }, [large, guaranteed, idle], ['idle']],
  ['one for each resource', { cpu: 300, memory: 2 ** 30 }, [disk, medium, small], ['disk', 'medium']],
  [
    'none that two others make needless',
    { cpu: 300, memory: 2 ** 30 },
    [pod('both', { cpu: '290m', memory: '1000Mi' }), medium, disk],
    ['medium', 'disk'],
  ],
  [
    'nobody, if all together are not enough',
    { cpu: 1001 },
    [large, pod('equal', { cpu: '1' }, {}, 2_000_001_000)],
    undefined,
  ],
  ['a critical one of lower priority', { cpu: 900 }, [pod('agent', { cpu: '1' }, {}, 2_000_000_000)], ['agent']],
])('preempts %s', (_, missing, others, expected) => {
  const ended = podsToPreempt(critical, others, new Map(Object.entries(missing)));
  expect(ended?.map(({ metadata }) => metadata.name).sort()).toEqual(expected?.toSorted());
});
