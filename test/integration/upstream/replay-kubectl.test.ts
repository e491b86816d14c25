import { tmpdir } from 'node:os';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { Kubectl } from '../../upstream/replay/kubectl.ts';

const shell = new Kubectl('/bin/sh', { directory: tmpdir(), kubeconfig: '', cacheDirectory: '' }, new SystemClock());

test('a watch that starts slowly is killed only after its first output', async () => {
  const watch = ['-c', 'sleep 0.3; echo configmap/a; exec sleep 600'];
  const printed = await shell.run(watch, { timeoutMs: 1, awaitsOutput: true });
  expect(printed).toEqual({ code: 'killed', stdout: 'configmap/a\n', stderr: '' });
});
