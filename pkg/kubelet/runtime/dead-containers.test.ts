import type { Logger } from '../../base/log.ts';
import { silentLogger } from '../../base/log.ts';
import type { PodRuntimeState } from '../pod/runtime-state.ts';
import { removeDeadContainers } from './dead-containers.ts';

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
