import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { VirtualClock } from '../../../pkg/base/clock.ts';
import {
  type TestCluster,
  type CommandResult,
  startTestCluster,
} from '../../../pkg/libraries/simulator/testing/test-cluster.ts';

const stepMs = 1000;
const echo = `
apiVersion: apps/v1
kind: Deployment
metadata: { name: echo-hname, labels: { app: nginx } }
spec:
  replicas: 3
  selector: { matchLabels: { app: nginx } }
  template:
    metadata: { labels: { app: nginx } }
    spec: { containers: [{ name: echo-hname, image: sysnet4admin/echo-hname }] }
`;
const rollout = echo
  .replaceAll('echo-hname', 'rollout-nginx')
  .replace(/name: rollout-nginx, image: .*? }/, 'name: nginx, image: "nginx:1.15.12" }');

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startTestCluster({ clock: new VirtualClock(Date.parse('2001-01-01T00:30:00Z')), nodes: 3 });
});
afterAll(() => cluster.plane.stop());

/** Runs a kubectl command, advancing virtual time until it exits. */
async function run(line: string): Promise<CommandResult> {
  let isOver = false;
  const answer = cluster.kubectl(line).finally(() => {
    isOver = true;
  });
  for (let turn = 0; turn < 20 && !isOver; turn++) await new Promise(setImmediate);
  while (!isOver) await cluster.plane.advance(stepMs);
  return answer;
}

const output = async (line: string): Promise<string> => {
  const { out, err } = await run(line);
  return out + err;
};

test('creates a Deployment from a file and updates it with apply', async () => {
  cluster.files['echo-hname.yaml'] = echo;
  expect(await output('create -f echo-hname.yaml')).toBe('deployment.apps/echo-hname created\n');
  cluster.files['echo-hname.yaml'] = echo.replace('replicas: 3', 'replicas: 6');
  expect(await output('create -f echo-hname.yaml')).toBe(
    'Error from server (AlreadyExists): error when creating "echo-hname.yaml": deployments.apps "echo-hname" already exists\n',
  );
  const applied = await run('apply -f echo-hname.yaml');
  expect(applied.err).toMatch(
    /^Warning: resource deployments\/echo-hname is missing the \S+\/last-applied-configuration /,
  );
  expect(applied.out).toBe('deployment.apps/echo-hname configured\n');
  expect(await output('rollout status deployment echo-hname')).toMatch(/successfully rolled out\n$/);
  const pods = (await output('get pods -o custom-columns=NAME:.metadata.name,IP:.status.podIP --no-headers')).trim();
  expect(pods.split('\n')).toHaveLength(6);
  for (const row of pods.split('\n')) {
    const [name = '', ip = ''] = row.split(/\s+/);
    expect(await output(`exec ${name} -- curl --silent ${ip}`)).toBe(`${name}\n`);
  }
  expect(await output('delete deployment echo-hname')).toContain('deleted');
});

test('a missing image stalls a rollout without stopping the old pods, and undo recovers', async () => {
  cluster.files['rollout-nginx.yaml'] = rollout;
  await output('apply -f rollout-nginx.yaml --record');
  await output('rollout status deployment rollout-nginx');
  const version = (): Promise<string> => output('exec deploy/rollout-nginx -- curl -I --silent localhost');
  expect(await version()).toContain('\nServer: nginx/1.15.12\n');

  await output('set image deployment rollout-nginx nginx=nginx:1.16.0 --record');
  await output('rollout status deployment rollout-nginx');
  expect(await version()).toContain('\nServer: nginx/1.16.0\n');

  await output('set image deployment rollout-nginx nginx=nginx:1.17.23 --record');
  const { code, out, err } = await run('rollout status deployment rollout-nginx');
  expect(out).toContain(
    'Waiting for deployment "rollout-nginx" rollout to finish: 1 out of 3 new replicas have been updated...',
  );
  expect({ code, err }).toEqual({ code: 1, err: 'error: deployment "rollout-nginx" exceeded its progress deadline\n' });
  const phases = await output('get pods -o custom-columns=STATUS:.status.phase --no-headers');
  expect(phases.trim().split('\n').toSorted()).toEqual(['Pending', 'Running', 'Running', 'Running']);
  expect(await output('describe deployment rollout-nginx')).toMatch(
    /OldReplicaSets: .*\(3\/3 replicas created\)\nNewReplicaSet: .*\(1\/1 replicas created\)/,
  );

  expect((await run('rollout undo deployment rollout-nginx')).out).toBe('deployment.apps/rollout-nginx rolled back\n');
  expect(await output('rollout status deployment rollout-nginx')).toMatch(/successfully rolled out\n$/);
  expect((await output('rollout history deployment rollout-nginx')).replace(/ +/g, ' ').replaceAll(' \n', '\n')).toBe(
    `deployment.apps/rollout-nginx
REVISION CHANGE-CAUSE
1 kubectl apply --filename=rollout-nginx.yaml --record=true
3 kubectl set image deployment rollout-nginx nginx=nginx:1.17.23 --record=true
4 kubectl set image deployment rollout-nginx nginx=nginx:1.16.0 --record=true

`,
  );
  await output('rollout undo deployment rollout-nginx --to-revision=1');
  await output('rollout status deployment rollout-nginx');
  expect(await version()).toContain('\nServer: nginx/1.15.12\n');
});

test('a sidecar reads a shared log file, and the bootcamp image serves its greeting', async () => {
  cluster.files['app.yaml'] = `
apiVersion: v1
kind: Pod
metadata: { name: app }
spec:
  volumes: [{ name: log-volume, hostPath: { path: /var/log/webapp, type: DirectoryOrCreate } }]
  containers:
  - { name: app, image: kodekloud/event-simulator, volumeMounts: [{ mountPath: /log, name: log-volume }] }
  - { name: sidecar, image: kodekloud/filebeat-configured, volumeMounts: [{ mountPath: /var/log/event-simulator/, name: log-volume }] }
`;
  await output('apply -f app.yaml');
  await output('wait pod app --for=condition=Ready');
  await cluster.plane.advance(5 * stepMs);
  expect(await output('logs app -c app')).toMatch(/ INFO in event-simulator: USER1 logged in\n/);
  expect(await output('exec app -c sidecar -- cat /var/log/event-simulator/app.log')).toMatch(/ USER2 logged out\n/);

  await output('create deployment kubernetes-bootcamps --image=gcr.io/google-samples/kubernetes-bootcamp:v1');
  await output('rollout status deployment kubernetes-bootcamps');
  expect(await output('exec deploy/kubernetes-bootcamps -- curl -s localhost:8080')).toMatch(
    /^Hello Kubernetes bootcamp! \| Running on: kubernetes-bootcamps-\S+ \| v=1\n$/,
  );
});
