import { writeFileSync } from 'node:fs';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { sandboxFiles, sandboxLog } from '../../model/state/layout.ts';
import { requireServices } from './require-services.ts';

const failedAttempt = (text: string): string => `${text}\nrestart: the process exited with code 9\n`;

test('a forwarder that exits after its port was open fails the start with its last output', async () => {
  const root = temporaryDirectory('sandbox-');
  writeFileSync(sandboxLog(root, 'forward'), failedAttempt('earlier') + failedAttempt('node: bad option'));
  const exitedProcesses = jest.fn().mockResolvedValueOnce([]).mockResolvedValue(['the port forwarder']);
  await expect(requireServices(root, { exitedProcesses }, 0)).rejects.toThrow(
    /^the port forwarder has exited: node: bad option$/,
  );
});

test('an uplink process that has exited fails the start', async () => {
  const root = temporaryDirectory('sandbox-');
  writeFileSync(sandboxLog(root, 'uplink'), failedAttempt('invalid proxy'));
  const exitedProcesses = jest.fn().mockResolvedValue(['the uplink process']);
  await expect(requireServices(root, { exitedProcesses }, 0)).rejects.toThrow(
    'uplink process has exited: invalid proxy',
  );
});

test('an uplink process may take its time, also if that of an earlier start has failed', async () => {
  const root = temporaryDirectory('sandbox-');
  writeFileSync(sandboxLog(root, 'uplink'), failedAttempt('invalid proxy'));
  writeFileSync(sandboxFiles.apiSocket.pathIn(root), '');
  const starting = ['the uplink process'];
  const exitedProcesses = jest
    .fn()
    .mockResolvedValueOnce(starting)
    .mockResolvedValueOnce(starting)
    .mockResolvedValue([]);
  await expect(requireServices(root, { exitedProcesses }, Infinity)).resolves.toBeUndefined();
});
