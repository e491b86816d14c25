import { VirtualClock } from '../../base/clock.ts';
import { aborted } from '../../base/signals.ts';
import { FakeNode, type CommandHandler } from '../testing/fake-node.ts';
import { apiComponents, systemComponents } from './component-failures.ts';
import { requireRunningComponents, whileComponentsRun } from './watch-components.ts';

const bootMs = Date.parse('2026-01-01T00:00:00Z');
const failed = (message: string): string => JSON.stringify({ level: 'error', err: { message }, msg: 'failed' });

function rig(handler?: CommandHandler) {
  const clock = new VirtualClock(bootMs);
  const node = new FakeNode('m-k8s', handler);
  node.files.set('/run/services/kubelet/pid', `7 ${bootMs / 1000} 1`);
  /** Logs a line of a container's run, at the current time. */
  const log = (component: string, run: number, text: string, { uid = 'a', agoMs = 0 } = {}): void => {
    const file = `/var/log/pods/kube-system_${component}-m-k8s_${uid}/${component}/${run}.log`;
    const time = new Date(clock.nowMs() - agoMs).toISOString();
    node.files.set(file, `${node.files.get(file) ?? ''}${time} stderr F ${text}\n`);
  };
  /** Starts a wait that never succeeds. */
  const watch = (components = systemComponents): { error?: Error } => {
    const outcome: { error?: Error } = {};
    whileComponentsRun({ nodes: [node], components, clock }, aborted).catch((err: Error) => (outcome.error = err));
    return outcome;
  };
  return { clock, node, log, watch };
}

test.each(systemComponents)('the second exit of %s ends the wait with its error', async (component) => {
  const { clock, log, watch } = rig();
  const outcome = watch();
  log(component, 0, 'error: --config: no such field');
  await clock.advanceAsync(2_000);
  expect(outcome.error).toBeUndefined();
  log(component, 1, 'error: --config: no such field');
  await clock.advanceAsync(1_000);
  expect(outcome.error?.message).toBe(`${component} on m-k8s keeps exiting: --config: no such field`);
});

test('an error in a JSON log is reported without the JSON', async () => {
  const { clock, log, watch } = rig();
  const outcome = watch();
  for (const run of [0, 1]) log('kube-apiserver', run, failed('no such key'));
  await clock.advanceAsync(1_000);
  expect(outcome.error?.message).toBe('kube-apiserver on m-k8s keeps exiting: no such key');
});

test.each([
  '/var/lib/etcd/member/wal/0-1.wal: the record at offset 96 is damaged; restore this member from the others',
  '/var/lib/etcd/member/wal/0-1.wal: sequence 7 at offset 96 does not follow 5',
  '/var/lib/etcd/member/wal/0-1.wal: damaged at offset 96, and a later segment follows',
  'no snapshot can be read; restore this member from the others, or run "coxswain etcdutl recover"',
])('the command that recovers etcd is the fix for: %s', async (error) => {
  const { clock, log, watch } = rig();
  const outcome = watch();
  for (const run of [0, 1]) log('etcd', run, failed(error));
  await clock.advanceAsync(1_000);
  expect(outcome.error).toMatchObject({
    message: `etcd's data is damaged. etcd on m-k8s keeps exiting: ${error.split(';')[0]}`,
    fix: expect.stringContaining('"coxswain start --recover-etcd"'),
  });
});

test('a container that is killed again and again is reported with its last message', async () => {
  const { clock, log, watch } = rig();
  const outcome = watch();
  for (const run of [0, 1, 2, 3]) {
    log('etcd', run, '{"msg":"loading"}');
    await clock.advanceAsync(1_000);
  }
  expect(outcome.error?.message).toBe('etcd on m-k8s keeps exiting: its last message is "loading"');
});

test('a container that was backing off before the wait is reported, although only its last log is left', async () => {
  const { clock, log, watch } = rig();
  log('etcd', 6, failed('no space'));
  await clock.advanceAsync(60_000);
  const outcome = watch();
  await clock.advanceAsync(8_000);
  expect(outcome.error?.message).toBe('etcd on m-k8s keeps exiting: no space');
});

describe('the wait goes on after', () => {
  test('exits from before the boot', async () => {
    const { clock, log, watch } = rig();
    for (const run of [4, 5]) log('etcd', run, failed('no space'), { agoMs: 60_000 });
    const outcome = watch();
    await clock.advanceAsync(20_000);
    expect(outcome.error).toBeUndefined();
  });

  test('the exits of a pod that has been replaced', async () => {
    const { clock, log, watch } = rig();
    for (const run of [0, 1]) log('etcd', run, 'etcd: unknown flag');
    await clock.advanceAsync(1_000);
    const outcome = watch();
    await clock.advanceAsync(3_000);
    log('etcd', 0, '{"msg":"serving"}', { uid: 'b' });
    await clock.advanceAsync(20_000);
    expect(outcome.error).toBeUndefined();
  });

  test('two timeouts', async () => {
    const { clock, log, watch } = rig();
    const outcome = watch();
    for (const run of [0, 1]) {
      log('kube-scheduler', run, '{"msg":"starting"}');
      await clock.advanceAsync(15_000);
      log('kube-scheduler', run, failed('leader election lost'));
    }
    await clock.advanceAsync(10_000);
    expect(outcome.error).toBeUndefined();
  });

  test('the exits of a component that it does not need', async () => {
    const { clock, log, watch } = rig();
    const outcome = watch(apiComponents);
    for (const run of [0, 1]) log('kube-scheduler', run, 'error: no such field');
    await clock.advanceAsync(20_000);
    expect(outcome.error).toBeUndefined();
  });
});

test('a kubelet that keeps exiting ends the wait with the error of its last complete run', async () => {
  const stdout = 'error: maxPods is negative\nsupervise: kubelet exited with code 2\n{"msg":"starting"}\n';
  const { clock, node, watch } = rig((command) => (command.endsWith('/kubelet.log') ? { stdout } : undefined));
  const outcome = watch();
  for (const seconds of [1, 11]) {
    expect(outcome.error).toBeUndefined();
    node.files.set('/run/services/kubelet/ended', `2 ${seconds}\n`);
    await clock.advanceAsync(1_000);
  }
  expect(outcome.error?.message).toBe('kubelet on m-k8s keeps exiting: maxPods is negative');
});

test('a disabled kubelet ends the wait', async () => {
  const { clock, node, watch } = rig();
  const outcome = watch();
  node.files.set('/run/services/kubelet/obstacle', 'was disabled when the node booted\n');
  await clock.advanceAsync(1_000);
  expect(outcome.error?.message).toBe('kubelet on m-k8s was disabled when the node booted');
});

const volume = '{name: audit, hostPath: {path: /audit.yaml, type: File}}';

test.each([
  ['kind: Pod\n  spec: [', /^the static pod manifest \S+kube-apiserver.yaml on m-k8s is invalid: .+$/],
  [
    `{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {containers: [{name: a}], volumes: [${volume}]}}`,
    /^kube-apiserver on m-k8s cannot start: its volume audit needs \/audit.yaml, which is not a file on the node$/,
  ],
])('a manifest from which no container starts ends the wait: %s', async (text, message) => {
  const stdout = `/etc/kubernetes/manifests/kube-apiserver.yaml\0${text}\0`;
  const { clock, watch } = rig((command) => (command.startsWith('test') ? { code: 1 } : { stdout }));
  const outcome = watch();
  await clock.advanceAsync(8_000);
  expect(outcome.error?.message).toMatch(message);
});

test('after the last wait, one exit of kube-proxy makes the start wait for its next run', async () => {
  const { clock, node, log } = rig();
  log('kube-proxy', 0, 'error: no IPVS');
  const checking = requireRunningComponents({ nodes: [node], components: systemComponents, clock });
  const rejection = expect(checking).rejects.toThrow('kube-proxy on m-k8s keeps exiting: no IPVS');
  await clock.advanceAsync(1_000);
  log('kube-proxy', 1, 'error: no IPVS');
  await clock.advanceAsync(2_000);
  await rejection;
});
