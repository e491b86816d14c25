import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { forwardPort } from '../../../pkg/libraries/simulator/testing/forward-port.ts';
import { type TestCluster, startTestCluster } from '../../../pkg/libraries/simulator/testing/test-cluster.ts';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startTestCluster();
});
afterAll(() => cluster.plane.stop());

/** Starts an nginx pod. Each test uses its own names, so that the tests can run in any order. */
async function startNginx(name: string): Promise<void> {
  await cluster.kubectl(`run ${name} --image=nginx`);
  await cluster.until(`get pod ${name}`, /1\/1 +Running/);
}

/** Starts an nginx Deployment behind a Service of the same name. */
async function startService(name: string): Promise<void> {
  await cluster.kubectl(`create deployment ${name} --image=nginx`);
  await cluster.kubectl(`expose deployment ${name} --port=80`);
  await cluster.until(`exec deploy/${name} -- curl -s http://${name}`, /Welcome to nginx!/);
}

test("starts a web server and records the kubelet's events", async () => {
  const { kubectl, until } = cluster;
  await kubectl('run web --image=nginx');
  await until('get pod web', /web +1\/1 +Running +0 /);
  expect((await kubectl('logs web')).out).toMatch(/ready for connections at 80\n$/);
  const described = await until('describe pod web', /Container started/);
  const events = described.slice(described.indexOf('Events:')).trim().split('\n').slice(3);
  expect(events.map((line) => line.trim().split(/ {2,}/).toSpliced(2, 1).join(' | '))).toEqual([
    expect.stringMatching(
      /^Normal \| Scheduled \| default-scheduler \| Successfully assigned default\/web to node-\d$/,
    ),
    'Normal | Pulling | kubelet | spec.containers{web}: Pulling image "nginx"',
    expect.stringMatching(
      /^Normal \| Pulled \| kubelet \| .*: Successfully pulled image "nginx" in [\d.]+m?s \(.* bytes\.$/,
    ),
    'Normal | Created | kubelet | spec.containers{web}: Container created',
    'Normal | Started | kubelet | spec.containers{web}: Container started',
  ]);
});

test('restarts a failing container with back-off', async () => {
  const { kubectl, until } = cluster;
  await kubectl(['run', 'crash', '--image=busybox', '--', 'sh', '-c', 'echo cannot open the database; exit 3']);
  await until('get pod crash', /crash +0\/1 +CrashLoopBackOff +1 /);
  expect((await kubectl('logs crash')).out).toBe('cannot open the database\n');
  expect((await kubectl('logs crash --previous')).out).toBe('cannot open the database\n');
  const described = await until(
    'describe pod crash',
    /Back-off restarting failed container crash in pod crash_default/,
  );
  expect(described).toMatch(/Last State: +Terminated\n +Reason: +Error\n +Exit Code: +3/);
});

test('reports ImagePullBackOff for a missing tag', async () => {
  const { kubectl, until } = cluster;
  await kubectl('run old --image=nginx:1.99');
  await until('get pod old', /old +0\/1 +ImagePullBackOff +0 /);
  const described = (await kubectl('describe pod old')).out;
  expect(described).toMatch(
    /Failed to pull image "nginx:1.99": rpc error: code = NotFound .*docker.io\/library\/nginx:1.99: not found/,
  );
  expect((await kubectl('logs old')).err).toMatch(/is waiting to start: trying and failing to pull image/);
});

test('exec passes stdin and returns the exit code', async () => {
  const { kubectl } = cluster;
  await startNginx('shell');
  expect(await kubectl('exec shell -- ls /usr/share/nginx/html')).toEqual({ code: 0, out: 'index.html\n', err: '' });
  expect((await kubectl('exec shell -- hostname')).out).toBe('shell\n');
  expect(await kubectl(['exec', 'shell', '--', 'sh', '-c', 'nope; exit 7'])).toEqual({
    code: 7,
    out: '',
    err: 'sh: nope: not found\ncommand terminated with exit code 7\n',
  });
  const input = (async function* () {
    yield Buffer.from('echo $((6 * 7)) > /tmp/answer\n');
    yield Buffer.from('cat /tmp/answer\n');
  })();
  expect((await kubectl('exec -i shell -- sh', { input })).out).toBe('42\n');
  expect((await kubectl('exec shell -- ps')).err).toMatch(/exec: "ps": executable file not found in \$PATH/);
});

test('exec with a terminal echoes input and prints prompts', async () => {
  await startNginx('tty');
  let shown = '';
  let answered: () => void = () => undefined;
  const isAnswered = new Promise<void>((resolve) => {
    answered = resolve;
  });
  const input = (async function* () {
    yield Buffer.from('echo hi\r');
    await isAnswered;
    yield Buffer.from('exit 3\r');
  })();
  const out = (text: string): void => {
    shown += text;
    if (shown.endsWith('\r\nhi\r\n/ # ')) answered();
  };
  const { code } = await cluster.kubectl('exec -it tty -- sh', { input, out, takeOver: () => () => undefined });
  expect({ code, shown }).toEqual({ code: 3, shown: '/ # echo hi\r\nhi\r\n/ # exit 3\r\n' });
});

/** Runs an interactive command, and sends each input once the output so far matches its pattern. */
async function interact(
  words: string | readonly string[],
  script: readonly (readonly [seen: RegExp, typed: string])[],
) {
  let [shown, place] = ['', 0];
  let wake: () => void = () => undefined;
  const input = (async function* () {
    for (;;) {
      const [seen, typed] = script[place] ?? [];
      if (seen?.test(shown) === true) {
        place++;
        yield Buffer.from(typed ?? '');
      } else
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
    }
  })();
  const out = (text: string): void => {
    shown += text;
    wake();
  };
  const err = out;
  // Poll as well, because some commands print nothing.
  const timer = setInterval(() => wake(), 50);
  const { code } = await cluster.kubectl(words, { input, out, err, takeOver: () => () => undefined });
  clearInterval(timer);
  return { code, shown: shown.replaceAll('\r', '') };
}

test('Ctrl-C interrupts a command in a container', async () => {
  await startNginx('interrupt');
  const session = await interact('exec -it interrupt -- sh', [
    [/# $/, 'sleep 500\r'],
    [/sleep 500\r\n$/, '\u0003'],
    [/\^C\r\n\/ # $/, 'echo $?; cat\r'],
    [/cat\r\n130\r\n$/, '\u0003'],
    [/\^C\r\n\/ # $/, 'exit 4\r'],
  ]);
  expect(session.code).toBe(4);
  expect(await interact('exec -it interrupt -- sleep 500', [[/^$/, '\u0003']])).toEqual({
    code: 130,
    shown: '^C\ncommand terminated with exit code 130\n',
  });
  // The load generator of the HorizontalPodAutoscaler walkthrough.
  const load = 'run -i --tty load --rm --image=busybox --restart=Never -- /bin/sh -c'.split(' ');
  const loaded = await interact([...load, 'while sleep 0.01; do echo OK; done'], [[/OK\r\n$/, '\u0003']]);
  expect(loaded.shown).toMatch(/\^C\n[^]*pod "load" deleted/);
});

test('a failing readiness probe keeps the pod out of its Service', async () => {
  await startNginx('shopper');
  const { kubectl, until, files } = cluster;
  files['shop.yaml'] = `apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  selector: {matchLabels: {app: shop}}
  template:
    metadata: {labels: {app: shop}}
    spec:
      containers:
        - name: web
          image: nginx
          readinessProbe: {httpGet: {port: 8080}, periodSeconds: 1}
`;
  await kubectl('apply -f shop.yaml');
  await kubectl('expose deploy shop --port=80');
  await until(
    'describe pods -l app=shop',
    /Readiness probe failed: Get "http:\/\/[\d.]+:8080\/": dial tcp [\d.]+:8080: connect: connection refused/,
  );
  expect((await kubectl('get pods -l app=shop')).out).toMatch(/0\/1 +Running +0 /);
  expect((await kubectl('exec shopper -- curl -s -m 60 http://shop')).code).toBe(7);
  files['shop.yaml'] = (files['shop.yaml'] ?? '').replace('8080', '80');
  await kubectl('apply -f shop.yaml');
  await until('get deploy shop', /1\/1 +1 +1/);
  await until('exec shopper -- curl -s http://shop', /Welcome to nginx!/);
});

test('kills a container that exceeds its memory limit', async () => {
  const { kubectl, until, files } = cluster;
  files['sort.yaml'] = `apiVersion: v1
kind: Pod
metadata: {name: sort}
spec:
  containers:
    - {name: sort, image: nginx, command: [tail, /dev/zero], resources: {limits: {memory: 100Mi}}}
`;
  await kubectl('apply -f sort.yaml');
  await until('get pod sort', /OOMKilled|CrashLoopBackOff/);
  await until('describe pod sort', /Reason: +OOMKilled\n +Exit Code: +137/);
});

test('runs a Job to completion', async () => {
  const { kubectl, until } = cluster;
  await kubectl(['create', 'job', 'sum', '--image=busybox', '--', 'sh', '-c', 'for i in 1 2 3; do echo turn $i; done']);
  await until('get job sum', /sum +Complete +1\/1/);
  expect((await kubectl('logs job/sum')).out).toBe('turn 1\nturn 2\nturn 3\n');
  expect((await kubectl('get pods -l job-name=sum')).out).toMatch(/0\/1 +Completed +0 /);
});

test('logs -f follows until the container exits', async () => {
  const { kubectl } = cluster;
  await kubectl([
    'run',
    'count',
    '--image=busybox',
    '--restart=Never',
    '--',
    'sh',
    '-c',
    'while [ ! -e /tmp/go ]; do sleep 0.05; done; for i in 1 2 3; do sleep 0.3; echo $i; done',
  ]);
  await cluster.until('get pod count', /Running/);
  const following = kubectl('logs -f count');
  await kubectl('exec count -- touch /tmp/go');
  expect((await following).out).toBe('1\n2\n3\n');
});

test('top reports the usage of pods and nodes', async () => {
  await startNginx('idle');
  const { kubectl, until } = cluster;
  await until('top pod idle', /^NAME +CPU\(cores\) +MEMORY\(bytes\) +\nidle +1m +4Mi +\n$/);
  expect((await kubectl('top nodes')).out).toMatch(/^node-1 +15\dm +1% +6\d\dMi +1% +$/m);
});

test('serves a pod through port-forward and the API server proxy', async () => {
  await Promise.all([startNginx('forwarded'), startService('proxied')]);
  const { plane, kubectl } = cluster;
  expect(await forwardPort(plane.kubeconfig, 'forwarded', 80)).toMatch(/^HTTP\/1.1 200 OK\r\n[^]*Welcome to nginx!/);
  expect(await forwardPort(plane.kubeconfig, 'forwarded', 81)).toMatch(
    /dial tcp4 127.0.0.1:81: connect: connection refused/,
  );
  for (const path of ['pods/forwarded', 'services/proxied'])
    expect((await kubectl(`get --raw /api/v1/namespaces/default/${path}/proxy/`)).out).toContain('Welcome to nginx!');
});

test('runs init containers first, waits for a missing ConfigMap, and refreshes volumes', async () => {
  const { kubectl, until, files } = cluster;
  files['site.yaml'] = `apiVersion: v1
kind: Pod
metadata: {name: site, labels: {app: site}}
spec:
  initContainers:
    - {name: write, image: busybox, command: [sh, -c, 'while [ ! -e /work/go ]; do sleep 0.05; done; echo "made by $OWNER" > /work/index.html'], env: [{name: OWNER, valueFrom: {configMapKeyRef: {name: site, key: owner}}}], volumeMounts: [{name: work, mountPath: /work}]}
  containers:
    - {name: web, image: nginx, volumeMounts: [{name: work, mountPath: /usr/share/nginx/html}, {name: config, mountPath: /config}, {name: info, mountPath: /info}]}
  volumes:
    - {name: work, emptyDir: {}}
    - {name: config, configMap: {name: site, optional: true}}
    - {name: info, downwardAPI: {items: [{path: labels, fieldRef: {fieldPath: metadata.labels}}]}}
`;
  await kubectl('apply -f site.yaml');
  await until('get pod site', /0\/1 +Init:CreateContainerConfigError +0 /);
  await until('describe pod site', /Error: configmap "site" not found/);
  await kubectl('create configmap site --from-literal=owner=Ada');
  await until('get pod site', /0\/1 +Init:0\/1 +0 /);
  await until('exec site -c write -- touch /work/go', /^$/);
  await until('get pod site', /1\/1 +Running +0 /);
  expect((await kubectl('exec site -- curl -s localhost')).out).toBe('made by Ada\n');
  expect((await kubectl('exec site -- cat /info/labels /config/owner')).out).toBe('app="site"Ada');
});

test('a failing liveness probe runs the preStop hook and restarts the container', async () => {
  const { kubectl, until, files } = cluster;
  files['live.yaml'] = `apiVersion: v1
kind: Pod
metadata: {name: live}
spec:
  terminationGracePeriodSeconds: 1
  containers:
    - name: web
      image: busybox
      command: [sh, -c, 'touch /tmp/healthy; sleep 1; rm /tmp/healthy; sleep 600']
      livenessProbe: {exec: {command: [cat, /tmp/healthy]}, periodSeconds: 1, failureThreshold: 1}
      lifecycle: {preStop: {exec: {command: [sh, -c, 'echo going > /proc/1/fd/1']}}}
`;
  await kubectl('apply -f live.yaml');
  await until('get pod live', /1\/1 +Running +[1-9] /);
  const described = await until('describe pod live', /Container web failed liveness probe, will be restarted/);
  expect(described).toMatch(/Liveness probe failed: cat: can't open '\/tmp\/healthy': No such file or directory/);
  expect(described).toMatch(/Reason: +Error\n +Exit Code: +137/);
  expect((await kubectl('logs live --previous')).out).toBe('going\n');
});

test('fails containers with a missing executable or a missing database password', async () => {
  const { kubectl, until } = cluster;
  await kubectl('run typo --image=nginx --restart=Never --command -- ngin');
  const described = await until(
    'describe pod typo',
    /Error: failed to create containerd task.*exec: "ngin": executable file not found in \$PATH/,
  );
  expect(described).toMatch(/Reason: +StartError[^]*Exit Code: +128/);
  await kubectl('run postgres --image=postgres');
  await until('get pod postgres', /CrashLoopBackOff/);
  expect((await kubectl('logs postgres')).out).toMatch(/POSTGRES_PASSWORD/);
});

test('resolves a Service by name from another pod', async () => {
  await startService('store');
  const { kubectl, until } = cluster;
  const takeOver = () => () => undefined;
  const input = (async function* (): AsyncGenerator<Buffer> {})();
  const words = 'run ask --rm -it --restart=Never --image=busybox -- sh -c';
  const pending = await kubectl([...words.split(' '), 'sleep 1; wget -qO- http://store'], { takeOver, input });
  expect(pending.out).toContain('Welcome to nginx!');
  expect(pending.out).toMatch(/pod "ask" deleted/);
  await kubectl('run tools --image=busybox --restart=Never -- sleep 600');
  await until('get pod tools', /1\/1 +Running/);
  const ip = (await kubectl('get svc store -o jsonpath={.spec.clusterIP}')).out;
  expect((await kubectl('exec tools -- nslookup store')).out).toContain(
    `Name:\tstore.default.svc.cluster.local\nAddress: ${ip}\n`,
  );
  expect((await kubectl('exec tools -- nslookup storep')).out).toContain("server can't find storep: NXDOMAIN");
  expect((await kubectl('exec tools -- wget -T1 -qO- http://storep')).err).toMatch(/^wget: bad address 'storep'\n/);
  await kubectl('scale deploy store --replicas=0');
  await until(
    'exec tools -- wget -T1 -qO- http://store',
    /can't connect to remote host \([\d.]+\): Connection refused/,
  );
});

test('resolves StatefulSet pods through a headless Service', async () => {
  const { kubectl, until, files } = cluster;
  files['db.yaml'] = `apiVersion: v1
kind: Service
metadata: {name: db}
spec: {clusterIP: None, selector: {app: db}, ports: [{port: 6379}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  serviceName: db
  replicas: 2
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec: {containers: [{name: redis, image: "redis:7"}]}
`;
  await kubectl('apply -f db.yaml');
  await until('get sts db', /db +2\/2 /);
  // The name resolves once the EndpointSlice has the pod.
  await until('exec db-0 -- redis-cli -h db-1.db set owner Ada', /^OK\n$/);
  expect((await kubectl('exec db-1 -- redis-cli get owner')).out).toBe('"Ada"\n');
});

test('resizes memory in place, but not below the current usage', async () => {
  const { kubectl, until, files } = cluster;
  files['size.yaml'] = `apiVersion: v1
kind: Pod
metadata: {name: size}
spec:
  containers: [{name: c, image: nginx, resources: {requests: {memory: 50Mi}, limits: {memory: 100Mi}}}]
`;
  await kubectl('apply -f size.yaml');
  await until('get pod size', /1\/1 +Running/);
  const patch = (memory: string): string =>
    JSON.stringify({ spec: { containers: [{ name: 'c', resources: { limits: { memory } } }] } });
  expect(await kubectl(['patch', 'pod', 'size', '--subresource=resize', '-p', patch('200Mi')])).toMatchObject({
    code: 0,
  });
  const limit = 'get pod size -o jsonpath={.status.containerStatuses[0].resources.limits.memory}';
  await until(limit, /^200Mi$/);
  const little = JSON.stringify({
    spec: { containers: [{ name: 'c', resources: { requests: { memory: '1Mi' }, limits: { memory: '2Mi' } } }] },
  });
  await kubectl(['patch', 'pod', 'size', '--subresource=resize', '-p', little]);
  await until(
    'get pod size -o jsonpath={.status.conditions}',
    /cannot decrease memory limits: attempting to set container \\?"c\\?" memory limit \(2097152\) below/,
  );
  expect((await kubectl(limit)).out).toBe('200Mi');
  expect((await kubectl('get pod size')).out).toMatch(/1\/1 +Running +0 /);
});
