import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { apply, createNamespace, eventually, kubectl, readyPods, tryKubectl } from './cluster.ts';
import { useCluster } from './use-cluster.ts';

useCluster('shared');

/** A new name for each run, because the last namespace may still be terminating. */
const namespace = `names-${Date.now().toString(36)}`;
/** The timeout for pods to start on a busy host. */
const startMs = 170_000;

function server(name: string): string {
  return `
apiVersion: v1
kind: Pod
metadata: { name: ${name}, namespace: ${namespace}, labels: { app: web } }
spec:
  hostname: ${name}
  subdomain: web-pods
  containers:
  - name: nginx
    image: nginx:1.22.1
    command: [sh, -c, "hostname > /usr/share/nginx/html/index.html; exec nginx -g 'daemon off;'"]
    readinessProbe: { httpGet: { path: /, port: 80 }, periodSeconds: 1 }`;
}

const manifest = `${server('one')}
---${server('two')}
---
apiVersion: v1
kind: Pod
metadata: { name: client, namespace: ${namespace}, labels: { app: client } }
spec:
  terminationGracePeriodSeconds: 0
  containers:
  - { name: client, image: coxswain:current, command: [sleep, infinity] }
---
apiVersion: v1
kind: Service
metadata: { name: web, namespace: ${namespace} }
spec: { selector: { app: web }, ports: [{ name: http, port: 80 }], sessionAffinity: ClientIP }
---
apiVersion: v1
kind: Service
metadata: { name: web-pods, namespace: ${namespace} }
spec: { clusterIP: None, selector: { app: web }, ports: [{ name: http, port: 80 }] }
---
apiVersion: v1
kind: Service
metadata: { name: moving, namespace: ${namespace} }
spec: { type: ExternalName, externalName: foo.example.com }
`;

function inClient(...command: readonly string[]): ReturnType<typeof tryKubectl> {
  return tryKubectl(['exec', '-n', namespace, 'client', '--', ...command]);
}

/** Runs busybox's nslookup and returns its output and errors. */
async function lookup(type: string, name: string): Promise<string> {
  const { stdout, stderr } = await inClient('nslookup', `-type=${type}`, name);
  return stdout + stderr;
}

function field(kind: string, name: string, path: string): Promise<string> {
  return kubectl('get', kind, name, '-n', namespace, '-o', `jsonpath=${path}`);
}

/** The requirements of the conformance suite for cluster DNS, tested from inside a pod. */
describe('cluster DNS', () => {
  beforeAll(async () => {
    await createNamespace(namespace);
    await eventually(
      'the default service account',
      () => tryKubectl(['get', 'serviceaccount', 'default', '-n', namespace]),
      ({ code }) => code === 0,
    );
    await apply(manifest);
    await Promise.all([
      readyPods('k8s-app=kube-dns', 2, 'kube-system', startMs),
      readyPods('app=web', 2, namespace, startMs),
      readyPods('app=client', 1, namespace, startMs),
    ]);
  });
  afterAll(async () => {
    await tryKubectl(['delete', 'namespace', namespace, '--wait=false']);
  });

  test('the API server: address, reverse, and ports', async () => {
    await eventually(
      'the first answer',
      () => lookup('a', 'kubernetes.default.svc.cluster.local'),
      (text) => /Address: +10\.96\.0\.1\b/.test(text),
    );
    expect(await lookup('ptr', '1.0.96.10.in-addr.arpa')).toContain('kubernetes.default.svc.cluster.local');
    expect(await lookup('srv', '_https._tcp.kubernetes.default.svc.cluster.local')).toMatch(
      /0 100 443 kubernetes\.default\.svc\.cluster\.local/,
    );
    expect(await lookup('a', 'none.default.svc.cluster.local')).toContain('NXDOMAIN');
  });

  test('partial names resolve to a Service, and session affinity keeps the same pod', async () => {
    const answers = new Set<string>();
    for (const name of ['web', `web.${namespace}`, `web.${namespace}.svc`, 'web', 'web']) {
      const { stdout, stderr } = await inClient('wget', '-qO-', `http://${name}/`);
      expect({ name, stderr, answered: /^(one|two)/.test(stdout) }).toEqual({ name, stderr: '', answered: true });
      answers.add(stdout);
    }
    expect(answers.size).toBe(1);
  });

  test('pods of a headless Service have names from hostname and subdomain', async () => {
    const ip = await field('pod', 'one', '{.status.podIP}');
    expect(await lookup('a', `one.web-pods.${namespace}.svc.cluster.local`)).toContain(`Address: ${ip}`);
    const all = await lookup('a', `web-pods.${namespace}.svc.cluster.local`);
    expect(all).toContain(ip);
    expect(all).toContain(await field('pod', 'two', '{.status.podIP}'));
    expect(await lookup('srv', `_http._tcp.web-pods.${namespace}.svc.cluster.local`)).toContain(
      `80 two.web-pods.${namespace}.svc.cluster.local`,
    );
    expect(await lookup('a', `${ip.replaceAll('.', '-')}.${namespace}.pod.cluster.local`)).toContain(`Address: ${ip}`);
  });

  test('an ExternalName is an alias, and is updated when the Service changes its type', async () => {
    const name = `moving.${namespace}.svc.cluster.local`;
    const patch = (spec: object): Promise<string> =>
      kubectl('patch', 'service', 'moving', '-n', namespace, '--type=merge', '-p', JSON.stringify({ spec }));
    await eventually(
      'the alias',
      () => lookup('cname', name),
      (text) => text.includes('foo.example.com'),
    );
    await patch({ externalName: 'bar.example.com' });
    await eventually(
      'the other alias',
      () => lookup('cname', name),
      (text) => text.includes('bar.example.com'),
    );
    await patch({ type: 'ClusterIP', externalName: null, selector: { app: 'web' }, ports: [{ port: 80 }] });
    const ip = await field('service', 'moving', '{.spec.clusterIP}');
    await eventually(
      'its address',
      () => lookup('a', name),
      (text) => text.includes(`Address: ${ip}`),
    );
    await patch({ type: 'NodePort' });
    expect((await inClient('wget', '-qO-', 'http://moving/')).stdout).toMatch(/^(one|two)/);
    await patch({
      type: 'ExternalName',
      externalName: 'foo.example.com',
      clusterIP: null,
      clusterIPs: null,
      ports: null,
    });
    await eventually(
      'the alias again',
      () => lookup('cname', name),
      (text) => text.includes('foo.example.com'),
    );
  });

  test('a pod finds the issuer of its token by name', async () => {
    const script = `
      const { readFileSync } = require('node:fs');
      const folder = '/var/run/secrets/kubernetes.io/serviceaccount/';
      const token = readFileSync(folder + 'token', 'utf8');
      const { iss } = JSON.parse(Buffer.from(token.split('.')[1], 'base64url'));
      require('node:https').get(iss + '/.well-known/openid-configuration', { ca: readFileSync(folder + 'ca.crt'), headers: { authorization: 'Bearer ' + token } }, (response) => response.pipe(process.stdout));`;
    const { stdout, stderr } = await inClient('node', '-e', script);
    expect(stderr).toBe('');
    expect(stdout).toContain('"issuer":"https://kubernetes.default.svc.cluster.local"');
  });
});
