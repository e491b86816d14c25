import { Wait, type WaitStrategy } from 'testcontainers';
import { clusterWaitStrategy } from './wait-for-cluster.ts';

const startedAt = '2027-01-01T12:00:00.123Z';

test.each([
  ['has not been checked', [], [new Date(startedAt)]],
  ['was healthy in its last run', [{ ExitCode: 0, Start: '2027-01-01T11:00:00Z' }], [new Date(startedAt)]],
  ['is still starting', [{ ExitCode: 1, Start: '2027-01-01T12:00:02Z' }], [new Date(startedAt)]],
  ['is healthy', [{ ExitCode: 0, Start: '2027-01-01T13:00:00Z' }], []],
])('no earlier log line counts for a container that %s', async (_, checks, expectedLogStarts) => {
  const logStarts: unknown[] = [];
  const waitUntilReady: WaitStrategy['waitUntilReady'] = async (_container, _ports, since) =>
    void logStarts.push(since);
  jest.spyOn(Wait, 'forLogMessage').mockReturnValue({ waitUntilReady } as WaitStrategy);
  const container = { inspect: async () => ({ State: { StartedAt: startedAt, Health: { Log: checks } } }) };
  await clusterWaitStrategy().waitUntilReady(container as never, {} as never);
  expect(logStarts).toEqual(expectedLogStarts);
});
