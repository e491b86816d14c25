// Fast timers with real containers. The usual waits of these pods are longer than the timeouts of the commands.
import path from 'node:path';
import { temporaryDirectory } from '../../pkg/base/testing/temporary-directory.ts';
import { mustRun } from '../../pkg/cluster/host/run-command.ts';
import { cli } from '../support/checkout.ts';

jest.setTimeout(900_000);

const home = temporaryDirectory('fast-');
const env = { XDG_STATE_HOME: home, KUBECONFIG: path.join(home, 'config') };
const coxswain = (args: string, options = {}) =>
  mustRun(process.execPath, [cli, ...args.split(' ')], { env, ...options });
const create = (object: object) => coxswain('kubectl create -f -', { input: JSON.stringify(object) });
const waitFor = (object: string, state: string) => coxswain(`kubectl wait ${object} --for=${state} --timeout=2m`);

function podSpec(script: string, container = {}) {
  return {
    terminationGracePeriodSeconds: 3600,
    containers: [{ name: 'main', image: 'busybox', command: ['sh', '-c', script], ...container }],
  };
}

/** The finalizer keeps the pod's last status after its deletion. */
function createPod(name: string, spec: object) {
  return create({ apiVersion: 'v1', kind: 'Pod', metadata: { name, finalizers: ['example.com/keep'] }, spec });
}

describe.each([
  ['a quick cluster', '--quick --fast-timers', ''],
  ['a kubeadm cluster', '--workers=0', '1'],
])('%s that was saved with fast timers', (_, flags, variable) => {
  beforeAll(async () => {
    await coxswain(`create ${flags}`, { env: { ...env, COXSWAIN_FAST_TIMERS: variable } });
    await coxswain(`save ${home}/saved.tar`);
    await coxswain('delete --force');
    await coxswain(`create --from=${home}/saved.tar`);
  });
  afterAll(() => coxswain('delete --all --force'));

  test('shows the setting', async () => {
    expect(await coxswain('status')).toContain('Fast timers: on');
  });

  test.each([
    ['ignores', 'touch /started; exec sleep 9999', '137'],
    ['handles', 'trap "trap - TERM; sleep 3; exit 7" TERM; touch /started; sleep 9999 & wait', '7'],
  ])('starts and stops a container that %s its stop signal', async (name, script, exitCode) => {
    const probe = { exec: { command: ['cat', '/started'] }, initialDelaySeconds: 3600, periodSeconds: 3600 };
    const container = { startupProbe: probe, readinessProbe: probe, ports: [{ containerPort: 80 }] };
    await createPod(name, podSpec(`sleep 1; httpd; ${script}`, container));
    await waitFor(`pod/${name}`, 'condition=Ready');
    await coxswain(`kubectl delete pod ${name} --wait=false`);
    await waitFor(`pod/${name}`, 'jsonpath={.status.phase}=Failed');
    const field = '{.status.containerStatuses[0].state.terminated.exitCode}';
    expect(await coxswain(`kubectl get pod ${name} -o jsonpath=${field}`)).toBe(exitCode);
    expect(await coxswain('kubectl get events')).not.toContain('Unhealthy');
  });

  test('shortens the back-offs of containers and Jobs', async () => {
    const template = { spec: { ...podSpec('false'), restartPolicy: 'Never' } };
    await create({ apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'fails' }, spec: { template } });
    await createPod('crashes', podSpec('false'));
    await waitFor('pod/crashes', 'jsonpath={.status.containerStatuses[0].state.waiting.reason}=CrashLoopBackOff');
    await waitFor('pod/crashes', 'jsonpath={.status.containerStatuses[0].restartCount}=7');
    await waitFor('job/fails', 'condition=Failed');
    expect(await coxswain('kubectl get job fails -o jsonpath={.status.failed}')).toBe('7');
  });
});
