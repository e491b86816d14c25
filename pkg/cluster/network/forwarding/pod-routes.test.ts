import { mustRun } from '../../host/run-command.ts';
import { routeTo } from './pod-routes.ts';

jest.mock('../../host/run-command.ts', () => ({ mustRun: jest.fn() }));

test('adds a route once for each node of an address, and again after a failure', async () => {
  const run = jest.mocked(mustRun).mockRejectedValueOnce(new Error('no memory')).mockResolvedValue('');
  const target = { host: '10.244.1.2', port: 80, via: '192.0.2.101' };
  await routeTo({ host: '192.0.2.10', port: 80 });
  await expect(routeTo(target)).rejects.toThrow('no memory');
  await Promise.all([routeTo(target), routeTo(target)]);
  await routeTo({ ...target, via: '192.0.2.102' });
  expect(run.mock.calls.map(([, args]) => args.join(' '))).toEqual([
    'route replace 10.244.1.2 via 192.0.2.101',
    'route replace 10.244.1.2 via 192.0.2.101',
    'route replace 10.244.1.2 via 192.0.2.102',
  ]);
});
