import { afterEach, expect, test } from '@jest/globals';
import { SystemClock } from '../../base/clock.ts';
import { makeRig, type Rig } from '../testing/fixture.ts';
import type { HostProcess } from './host.ts';
import { runKubelet, stopKubelet } from './service-manager.ts';

const config = '--config=/var/lib/kubelet/config.yaml';
const flags = ['--hostname-override=w1-k8s', '--register-with-taints=gpu=:NoSchedule'];
let rig: Rig;
afterEach(() => rig.remove());

test('a kubelet that was started too early is ended until one has its flags', async () => {
  let running: HostProcess = { pid: '1', words: ['kubelet', config] };
  const ended: string[] = [];
  rig = makeRig({
    processes: () => [running, { pid: '9', words: ['sh', '-c', `kubelet ${config}`] }],
    run: (program, args) => {
      ended.push([program, ...args].join(' '));
      // Its supervisor starts the next one, twice without the flags.
      running = { pid: `${ended.length + 1}`, words: ['kubelet', config, ...(ended.length < 3 ? [] : flags)] };
      return Promise.resolve({ code: 0, stdout: '', stderr: '' });
    },
  });
  await runKubelet({ ...rig.context, clock: new SystemClock() }, flags, { changed: false });
  expect(ended).toEqual(['kill -TERM 1', 'kill -TERM 2', 'kill -TERM 3']);
  expect(rig.lines).toEqual([]);
});

test('under systemd the kubelet is a unit', async () => {
  const calls: string[] = [];
  rig = makeRig({
    hasProgram: () => true,
    run: (program, args) => {
      calls.push([program, ...args].join(' '));
      return Promise.resolve({
        code: args[0] === 'restart' ? 5 : 0,
        stdout: '',
        stderr: 'Unit kubelet.service not found.\n',
      });
    },
  });
  await rig.files.write('/run/systemd/system/x', '');
  await runKubelet(rig.context, flags, { changed: true });
  await stopKubelet(rig.context);
  expect(calls).toEqual(['systemctl daemon-reload', 'systemctl restart kubelet', 'systemctl stop kubelet']);
  expect(rig.lines.join()).toContain('unable to start the kubelet service: [Unit kubelet.service not found.]');
});
