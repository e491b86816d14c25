import type { ContainerStatus, Pod } from '../../generated/types/core-v1.ts';
import { endedStatuses, withBoundedMessages } from './terminated-statuses.ts';

const pod = (names: readonly string[], initNames: readonly string[] = []): Pod => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: {},
  spec: { containers: names.map((name) => ({ name })), initContainers: initNames.map((name) => ({ name })) },
  status: {},
});
const one = (name: string, state: ContainerStatus['state']): ContainerStatus => ({
  name,
  state,
  ready: false,
  restartCount: 0,
  image: '',
  imageID: '',
});
const waiting = { waiting: { reason: 'ContainerCreating' } };
const exited = (exitCode: number): ContainerStatus['state'] => ({ terminated: { exitCode } });
const codes = (statuses: readonly ContainerStatus[]): unknown[] =>
  statuses.map(({ state }) => state?.terminated?.exitCode ?? Object.keys(state ?? {})[0]);

test('a terminated pod has no waiting container, unless its init containers did not finish', () => {
  const found = endedStatuses(pod(['a', 'b']), { init: [], main: [one('a', waiting), one('b', exited(0))] });
  expect(found.main[0]?.state?.terminated).toMatchObject({ exitCode: 137, reason: 'ContainerStatusUnknown' });
  expect(codes(found.main)).toEqual([137, 0]);
  const behind = (...states: ContainerStatus['state'][]): unknown[] => {
    const init = states.map((state, index) => one(`i${index}`, state));
    const names = init.map(({ name }) => name);
    const ended = endedStatuses(pod(['a'], names), { init, main: [one('a', waiting)] });
    return [...codes(ended.init), ...codes(ended.main)];
  };
  expect(behind(exited(1), waiting)).toEqual([1, 'waiting', 'waiting']);
  expect(behind(waiting, waiting)).toEqual([137, 'waiting', 'waiting']);
  expect(behind(exited(0), exited(0))).toEqual([0, 0, 137]);
});

test('termination messages share 12 KiB and are truncated at a character boundary', () => {
  const message = 'é'.repeat(2048);
  const names = ['a', 'b', 'c', 'd', 'e'];
  const statuses = names.map((name) => one(name, { terminated: { exitCode: 1, message } }));
  const [first] = withBoundedMessages(pod(names), statuses);
  expect(first?.state?.terminated?.message).toBe('é'.repeat(Math.floor(12_288 / 5 / 2)));
  expect(withBoundedMessages(pod(['a']), statuses.slice(0, 1))[0]).toBe(statuses[0]);
});
