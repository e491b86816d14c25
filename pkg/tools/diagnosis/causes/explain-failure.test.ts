import type { Fields } from '../../../../test/integration/diagnosis/manifests.ts';
import { serverWith, type Part as Given } from '../../../../test/integration/diagnosis/scenario.ts';
import { diagnoseCluster } from '../client/diagnose-cluster.ts';
import { diagnosisJson } from '../client/findings.ts';

async function explain(log: string, given: Given): Promise<string | undefined> {
  const { findings } = await diagnoseCluster(serverWith(log, given), { namespace: 'shop' });
  return findings.find(({ object }) => object === 'pods/app')?.explanation;
}

const mounted = (mount: Fields, volume: Fields, data: Fields = {}, more: Fields = {}): Given => ({
  container: { volumeMounts: [{ name: 'v', ...mount }], ...more },
  spec: { volumes: [{ name: 'v', ...volume }] },
  objects: { 'configmaps/shop/conf': { data } },
});
const conf = { configMap: { name: 'conf' } };
const user = { securityContext: { runAsUser: 1000 } };
const env = (variables: Fields): Fields => ({
  env: Object.entries(variables).map(([name, value]) => ({ name, value })),
});
const secret = (value: string): Given => ({
  container: { env: [{ name: 'P', valueFrom: { secretKeyRef: { name: 'db', key: 'p' } } }] },
  objects: { 'secrets/shop/db': { data: { p: btoa(value) } } },
});
const database = (namespace: string, spec: Fields = {}, isReady = true): Record<string, Fields> => ({
  [`services/${namespace}/db`]: {
    spec: { clusterIP: '192.0.2.1', selector: { app: 'db' }, ports: [{ port: 5432, targetPort: 6432 }], ...spec },
  },
  [`pods/${namespace}/db-0`]: {
    metadata: { labels: { app: 'db' } },
    spec: { containers: [], subdomain: 'db' },
    status: { conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False' }] },
  },
});
const denial =
  'User "system:serviceaccount:shop:default" cannot list resource "jobs" in API group "batch" in the namespace "shop"';
const binding = (subject: Fields, apiGroups: readonly string[]): Given => ({
  objects: {
    'rolebindings/shop/b': { roleRef: { kind: 'Role', name: 'r' }, subjects: [{ kind: 'ServiceAccount', ...subject }] },
    'roles/shop/r': { rules: [{ apiGroups, resources: ['jobs'], verbs: ['list'] }] },
  },
});

test.each<[string, Given, RegExp]>([
  ['exec: "/s/run": permission denied', mounted({ mountPath: '/s' }, conf), /mode 0644, which is not executable/],
  [
    'open /tls/key: permission denied',
    mounted({ mountPath: '/tls' }, { secret: { secretName: 's', defaultMode: 400 } }, {}, user),
    /mode 0620 .*decimal.*user 1000/,
  ],
  [
    "Error: EACCES: permission denied, mkdir '/data/db'",
    mounted({ mountPath: '/data' }, { persistentVolumeClaim: { claimName: 'd' } }, {}, user),
    /sets no `fsGroup`/,
  ],
  ['touch: /data/x: Permission denied', mounted({ mountPath: '/data' }, { hostPath: {} }, {}, user), /does not apply/],
  ['mkdir() "/var/cache/nginx/a" failed (13: Permission denied)', { container: user }, /user 1000 .*in the image/],
  ["Permissions 0644 for '/ssh/id' are too open.", mounted({ mountPath: '/ssh' }, conf), /defaultMode: 0400/],
  ["OSError: [Errno 30] Read-only file system: '/c/x'", mounted({ mountPath: '/c' }, conf), /always read-only/],
  ['open /c/app.yaml: no such file', mounted({ mountPath: '/c' }, conf, { 'app.yml': '' }), /has `app.yml`, but no/],
  ['open /etc/a.ini: no such file', mounted({ mountPath: '/c' }, conf, { 'a.ini': '' }), /at `\/c\/a.ini`/],
  ['read /c/a.ini: is a directory', mounted({ mountPath: '/c/a.ini' }, conf), /set `subPath`/],
  ['exec /s/a: no such file or directory', mounted({ mountPath: '/s' }, conf, { a: '#!/bin/sh\r\n' }), /line endings/],
  ['exec /s/a: no such file or directory', mounted({ mountPath: '/s' }, conf, { a: '#!/bin/bash\n' }), /`\/bin\/bash`/],
  ['exec /s/a: exec format error', mounted({ mountPath: '/s' }, conf, { a: 'true' }), /`#!` line\. Exit/],
  [
    '[emerg] unknown directive "x" in /c/a.conf:3',
    mounted({ mountPath: '/c' }, conf, { 'a.conf': 'x' }),
    /line 3, which is key/,
  ],
  ['bind() to 0.0.0.0:80 failed (13: Permission denied)', { container: user }, /NET_BIND_SERVICE.*1024/],
  ['iptables: Permission denied (you must be root)', {}, /`NET_ADMIN`, but containers lack it/],
  ['chown: /data: Operation not permitted', { container: user }, /`CHOWN`, but the container runs as user 1000/],
  ["KeyError: 'DB_HOST'", { container: env({ DBHOST: 'a' }) }, /similar variable `DBHOST`/],
  [
    'DB_HOST is not set',
    {
      container: { envFrom: [{ configMapRef: { name: 'c' } }] },
      objects: { 'configmaps/shop/c': { data: { '.env': 'DB_HOST=a' } } },
    },
    /holds a whole file/,
  ],
  [
    'lookup ${HOST}: no such host',
    { container: env({ HOST: 'a', URL: 'http://${HOST}' }) },
    /only the form `\$\(HOST\)`/,
  ],
  ["invalid literal for int(): 'tcp://192.0.2.1:5432'", { objects: database('shop') }, /`DB_PORT`.*enableServiceLinks/],
  ['Access denied for user root', secret(btoa('hunter2!')), /still base64/],
  ['flag provided but not defined: -port 80', { container: { args: ['--port 80'] } }, /in one element/],
  ['', { container: { command: ['sh', '-c', 'sleep', '9'] }, exitCode: 0 }, /runs only the next element/],
  ['', { container: { command: ['nginx'] }, exitCode: 0 }, /in the background/],
  ['getaddrinfo ENOTFOUND db', { objects: database('data') }, /resolves as `db.data`/],
  [
    'could not translate host name "db" to address',
    { objects: database('shop'), spec: { dnsPolicy: 'Default' } },
    /dnsPolicy: Default/,
  ],
  ['lookup db-0.db on 192.0.2.10:53: no such host', { objects: database('shop') }, /not headless/],
  [
    'UnknownHostException: db-0.db',
    { objects: database('shop', { clusterIP: 'None' }, false) },
    /publishNotReadyAddresses/,
  ],
  ['dial tcp 192.0.2.1:6432: i/o timeout', { objects: database('shop') }, /its `targetPort`.*listens on `5432`/],
  ['connect ECONNREFUSED 192.0.2.1:5432', { objects: database('shop', {}, false) }, /none of its pods is ready/],
  ['connect ECONNREFUSED 127.0.0.1:5432', { objects: database('shop') }, /belongs to Service `db`/],
  [
    'wget: download timed out',
    {
      container: env({ URL: 'http://db.data:5432' }),
      objects: { ...database('data'), 'networkpolicies/data/closed': { spec: { podSelector: {} } } },
    },
    /NetworkPolicy closed in namespace `data`/,
  ],
  [denial, binding({ name: 'default', namespace: 'shop' }, ['']), /lacks the API group `"batch"`/],
  [denial, binding({ name: 'default', namespace: 'default' }, ['batch']), /of namespace `default`/],
  [denial, binding({ name: 'robot', namespace: 'shop' }, ['batch']), /does not set `serviceAccountName`/],
  [
    'open /var/run/secrets/kubernetes.io/serviceaccount/token: no such file or directory',
    { objects: { 'serviceaccounts/shop/default': { automountServiceAccountToken: false } } },
    /ServiceAccount `default` has `automount/,
  ],
  [
    'error mounting "/var/lib/kubelet/a" to rootfs at "/var/run/secrets/kubernetes.io": read-only file system',
    {
      container: {
        volumeMounts: [
          { name: 'v', mountPath: '/run/secrets' },
          { name: 'v', mountPath: '/var/run/secrets/kubernetes.io' },
        ],
      },
      spec: { volumes: [{ name: 'v', ...conf }] },
    },
    /lies inside the read-only mount/,
  ],
  [
    'exec /usr/bin/caddy: operation not permitted',
    { container: { securityContext: { capabilities: { drop: ['ALL'] } } } },
    /the file has a capability/,
  ],
  [
    'x509: certificate signed by unknown authority',
    mounted({ mountPath: '/etc/ssl/certs' }, conf),
    /hides the image's trusted/,
  ],
  [
    'line 2: field mcp not found in type Config',
    mounted({ mountPath: '/c' }, conf, { a: 'b: 1\nmcp: 2' }),
    /line 2 of key `a`/,
  ],
  ['level=warn msg="dial tcp 192.0.2.1:6432: i/o timeout"', { objects: database('shop') }, /its `targetPort`/],
])('explains "%s" (%#)', async (log, given, cause) => {
  const explanation = await explain(log, given);
  expect(explanation).toMatch(cause);
  expect(explanation).not.toContain('unknown');
});

test.each<[string, Given]>([
  ['open /data/x: permission denied', {}],
  ['lookup api.example.com: no such host', { objects: database('data') }],
  ['connect ECONNREFUSED 192.0.2.1:5432', { objects: database('shop') }],
  ['password authentication failed', secret('hunter2!')],
  ['info: can not modify /c/a (read-only file system?)\npanic: nil map', mounted({ mountPath: '/c' }, conf)],
  ["Could not resolve placeholder 'db' in value", {}],
  ["Module not found: Can't resolve 'lodash'", {}],
  ['sh: 1: locale: not found\nready to accept connections\npanic: nil map', {}],
  ['error: the server at "db" sent garbage', { container: env({ HOST: 'db' }) }],
])('gives no advice for "%s" that the cluster does not confirm', async (log, given) => {
  expect(await explain(log, given)).toMatch(/^Exit code `1`.*The cause is unknown/);
});

test.each(['hunter2!\n', 'postgres://app:hunter2!@db/shop', 'a: 1\npassword: hunter2!\n'])(
  'hides the Secret value %j in a log',
  async (value) => {
    const output = diagnosisJson(
      await diagnoseCluster(serverWith(`login failed with hunter2!\n${btoa(value)}`, secret(value))),
    );
    expect(output).toContain('login failed with [redacted]');
    expect(output).not.toContain('hunter2');
    expect(output).not.toContain(btoa(value));
  },
);

test('reads only the Secrets of failing pods', async () => {
  const { container, objects } = secret('a');
  const healthy = {
    spec: { containers: [{ name: 'app', envFrom: [{ secretRef: { name: 'unrelated' } }] }] },
    status: { conditions: [{ type: 'Ready', status: 'True' }] },
  };
  const server = serverWith('error', { container: container ?? {}, objects: { ...objects, 'pods/data/ok': healthy } });
  await diagnoseCluster(server);
  expect(server.requests.filter((path) => path.includes('secrets'))).toEqual(['/api/v1/namespaces/shop/secrets/db']);
});

test('collapses repeated log lines', async () => {
  const log = ['starting', ...Array.from({ length: 12 }, (_, index) => `10:00:${10 + index} retrying`)].join('\n');
  const { findings } = await diagnoseCluster(serverWith(log, {}));
  expect(findings[0]?.log).toEqual(['starting', '10:00:21 retrying (12 times)']);
});

test('names the namespace that has a missing Secret, without reading it', async () => {
  const state = { waiting: { reason: 'CreateContainerConfigError', message: 'secret "unrelated" not found' } };
  const server = serverWith('', { status: { state } });
  const { findings } = await diagnoseCluster(server, { namespace: 'shop' });
  expect(findings[0]?.explanation).toContain('A Secret of that name is in namespace `data`.');
  expect(server.requests).not.toContain('/api/v1/namespaces/data/secrets/unrelated');
});
