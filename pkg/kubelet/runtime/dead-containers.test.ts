import type { Logger } from '../../base/log.ts';
import { silentLogger } from '../../base/log.ts';
import type { PodRuntimeState } from '../pod/runtime-state.ts';
import { removableParts, removeDeadContainers } from './dead-containers.ts';

test('a container that cannot be removed does not block the others or its pod', async () => {
  const ended = ['3', '2', '1'].map((id) => ({
    id,
    name: 'a',
    state: 'CONTAINER_EXITED',
    sandboxId: 'new',
    logPath: '',
  }));
  const sandboxes = ['new', 'old'].map((id) => ({ id, state: 'SANDBOX_NOTREADY' }));
  const state = { containers: ended, sandboxes } as unknown as PodRuntimeState;
  const removed: string[] = [];
  const reported: unknown[] = [];
  const logger: Logger = { ...silentLogger, warn: (fields: object) => void reported.push(fields) };
  await removeDeadContainers(state, {
    removeContainer: async (id) => {
      if (id === '2') throw new Error('its shim does not answer');
      removed.push(id);
      return Promise.resolve();
    },
    removeSandbox: async (id) => Promise.resolve(void removed.push(id)),
    logger,
  });
  expect(removed).toEqual(['1', 'old']);
  expect(reported).toEqual([{ id: '2', cause: 'its shim does not answer' }]);
});

test('a container in the unknown state is removed once it has been replaced', () => {
  const containers = [
    { id: 'a2', name: 'a', state: 'CONTAINER_RUNNING' },
    { id: 'b0', name: 'b', state: 'CONTAINER_UNKNOWN' },
    { id: 'a1', name: 'a', state: 'CONTAINER_UNKNOWN' },
    { id: 'a0', name: 'a', state: 'CONTAINER_EXITED' },
  ];
  expect(removableParts({ sandboxes: [], containers } as unknown as PodRuntimeState).containers).toEqual(['a1']);
});
