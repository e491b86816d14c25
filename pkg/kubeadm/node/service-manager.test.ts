import { afterEach, expect, test } from '@jest/globals';
import { SystemClock } from '../../base/clock.ts';
import { createFixture, type NodeFixture } from '../testing/fixture.ts';
import type { HostProcess } from './host.ts';
import { runKubelet, stopKubelet } from './service-manager.ts';

const config = '--config=/var/lib/kubelet/config.yaml';
const flags = ['--hostname-override=w1-k8s', '--register-with-taints=gpu=:NoSchedule'];
let fixture: NodeFixture;
afterEach(() => fixture.remove());

test('a kubelet that started too early is restarted until it has its flags', async () => {
  let running: HostProcess = { pid: '1', words: ['kubelet', config] };
  const ended: string[] = [];
  fixture = createFixture({
    processes: () => [running, { pid: '9', words: ['sh', '-c', `kubelet ${config}`] }],
    run: (program, args) => {
      ended.push([program, ...args].join(' '));
      // The supervisor restarts the kubelet, twice without the flags.
      running = { pid: `${ended.length + 1}`, words: ['kubelet', config, ...(ended.length < 3 ? [] : flags)] };
      return Promise.resolve({ code: 0, stdout: '', stderr: '' });
    },
  });
  await runKubelet({ ...fixture.context, clock: new SystemClock() }, flags);
  expect(ended).toEqual(['kill -TERM 1', 'kill -TERM 2', 'kill -TERM 3']);
  expect(fixture.lines).toEqual([]);
});

test.each(['/run/systemd/system', '/run/services/kubelet'])('with %s, the kubelet is a unit', async (directory) => {
  const calls: string[] = [];
  fixture = createFixture({
    hasCommand: () => true,
    run: (program, args) => {
      calls.push([program, ...args].join(' '));
      return Promise.resolve({
        code: args[0] === 'restart' ? 5 : 0,
        stdout: '',
        stderr: 'Unit kubelet.service not found.\n',
      });
    },
  });
  await fixture.files.write(`${directory}/x`, '');
  await runKubelet(fixture.context, flags);
  await stopKubelet(fixture.context);
  expect(calls).toEqual(['systemctl daemon-reload', 'systemctl restart kubelet', 'systemctl stop kubelet']);
  expect(fixture.lines.join()).toContain('unable to start the kubelet service: [Unit kubelet.service not found.]');
});
