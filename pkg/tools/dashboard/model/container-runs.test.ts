import type { ApiObject } from '../../../client/resource.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import { containerRuns, isFakeContainer } from './container-runs.ts';

const runs = (status: object) =>
  containerRuns('pods/default/web', { metadata: { name: 'web' }, status } as unknown as Pod & ApiObject).map(
    ({ id, container, previous, live }) => `${container} ${id}${previous ? ' previous' : ''}${live ? ' live' : ''}`,
  );

test('lists init containers first and skips containers that have not started', () => {
  const initContainerStatuses = [
    { name: 'setup', containerID: 'c://1', state: { terminated: { exitCode: 0, containerID: 'c://1' } } },
  ];
  expect(
    runs({
      initContainerStatuses,
      containerStatuses: [
        { name: 'app', containerID: 'c://2', state: { running: {} } },
        { name: 'side', state: { waiting: { reason: 'ContainerCreating' } } },
      ],
    }),
  ).toEqual(['setup c://1', 'app c://2 live']);
});

test('a restarted container has a previous and a current log', () => {
  const lastState = { terminated: { exitCode: 1, containerID: 'c://1' } };
  const of = (rest: object) => runs({ containerStatuses: [{ name: 'app', lastState, ...rest }] });
  expect(of({ containerID: 'c://2', state: { running: {} } })).toEqual(['app c://1 previous', 'app c://2 live']);
  expect(of({ containerID: 'c://1', state: { waiting: { reason: 'CrashLoopBackOff' } } })).toEqual(['app c://1']);
});

test('recognizes the containers of fake nodes by their IDs', () => {
  expect(isFakeContainer({ id: 'none://8f/web' })).toBe(true);
  expect(isFakeContainer({ id: 'containerd://8f' })).toBe(false);
});
