import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import path from 'node:path';
import { KubeConfig, CoreV1Api, RbacAuthorizationV1Api } from '@kubernetes/client-node';
import { freePort } from '../../../pkg/base/testing/free-ports.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { startControlPlane, type ControlPlane } from '../../../pkg/libraries/embedded/control-plane.ts';
import { bundleProgram } from '../../support/bundle-program.ts';

/**
 * The access policy of each port served by HealthServer. `asked`: delegated authentication and authorization, as in
 * upstream's components. `everybody`: no authentication, as for the metrics of kube-proxy, CoreDNS, ingress-nginx and
 * the VerticalPodAutoscaler.
 */
const servers: Readonly<Record<string, 'asked' | 'everybody'>> = {
  // The scheduler uses this file too.
  'cmd/kube-controller-manager/serving.ts': 'asked',
  'cmd/metrics-server/main.ts': 'asked',
  'cmd/ingress-controller/main.ts': 'everybody',
  'cmd/kube-proxy/main.ts': 'everybody',
  'cmd/node-network/main.ts': 'everybody',
  'cmd/vpa/main.ts': 'everybody',
  'pkg/addons/dns/server/http-endpoints.ts': 'everybody',
  // Health only: the kubelet's other endpoints are on a separate server, which also delegates authorization.
  'pkg/kubelet/kubelet-services.ts': 'everybody',
};

test('every health server is listed, and delegates authorization if the list requires it', () => {
  const files = execFileSync('git', ['grep', '-l', 'new HealthServer(', '--', 'cmd/*.ts', 'pkg/*.ts'], {
    cwd: path.resolve(__dirname, '../../..'),
  });
  const found = files
    .toString()
    .split('\n')
    .filter((file) => file !== '' && !file.endsWith('.test.ts'));
  const usesAdmission = (file: string) =>
    /admission[:,]/.test(readFileSync(path.resolve(__dirname, '../../..', file), 'utf8'));
  expect(Object.fromEntries(found.map((file) => [file, usesAdmission(file) ? 'asked' : 'everybody']))).toEqual(servers);
});

const health = { '/healthz': 'everybody', '/livez': 'everybody', '/readyz': 'everybody' } as const;

/** Endpoints by component: `monitoring` are those that system:monitoring may read, `admins` are the rest. */
const pages: Readonly<Record<string, Readonly<Record<string, 'everybody' | 'monitoring' | 'admins'>>>> = {
  'kube-scheduler': {
    ...health,
    '/metrics': 'monitoring',
    '/metrics/slis': 'monitoring',
    '/metrics/resources': 'admins',
    '/debug/why?pod=a/b': 'admins',
    '/configz': 'admins',
  },
  'kube-controller-manager': { ...health, '/metrics': 'monitoring', '/configz': 'admins' },
  'cloud-controller-manager': { ...health, '/metrics': 'monitoring', '/configz': 'admins' },
  'metrics-server': {
    ...health,
    '/metrics': 'monitoring',
    '/apis/metrics.k8s.io/v1beta1/nodes': 'admins',
    '/apis/metrics.k8s.io/v1beta1/namespaces/default/pods': 'admins',
  },
};

describe('components with delegated authorization', () => {
  let plane: ControlPlane;
  let directory: string;
  let monitoring: string;
  let admin: { readonly cert: Buffer; readonly key: Buffer };
  const children: ChildProcess[] = [];

  beforeAll(async () => {
    plane = await startControlPlane({ controllers: [], scheduler: false });
    directory = temporaryDirectory('ports-');
    writeFileSync(path.join(directory, 'kubeconfig'), plane.kubeconfig, { mode: 0o600 });
    const imports = Object.keys(pages).map((name) => `${JSON.stringify(name)}: () => import('./${name}/main.ts')`);
    bundleProgram({
      stdin: {
        contents: `({ ${imports.join(', ')} })[process.argv[2]]().then(({ main }) => main(process.argv.slice(3)));`,
        resolveDir: path.resolve(__dirname, '../../../cmd'),
      },
      outfile: path.join(directory, 'programs.cjs'),
      logLevel: 'error',
    });
    const config = new KubeConfig();
    config.loadFromString(plane.kubeconfig);
    const user = config.getCurrentUser();
    const bytes = (text = '') => Buffer.from(text, 'base64');
    admin = { cert: bytes(user?.certData), key: bytes(user?.keyData) };
    const core = config.makeApiClient(CoreV1Api);
    const metadata = { name: 'prometheus' };
    await core.createNamespacedServiceAccount({ namespace: 'default', body: { metadata } });
    await config.makeApiClient(RbacAuthorizationV1Api).createClusterRoleBinding({
      body: {
        metadata,
        roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'system:monitoring' },
        subjects: [{ kind: 'ServiceAccount', name: 'prometheus', namespace: 'default' }],
      },
    });
    const body = { spec: { audiences: [] } };
    const issued = await core.createNamespacedServiceAccountToken({ namespace: 'default', name: 'prometheus', body });
    monitoring = issued.status?.token ?? '';
  });
  afterAll(async () => {
    for (const child of children) child.kill('SIGKILL');
    await plane.stop();
  });

  const statusOf = (port: number, url: string, options: object = {}) =>
    new Promise<number | undefined>((resolve, reject) => {
      request({ host: '127.0.0.1', port, path: url, rejectUnauthorized: false, agent: false, ...options }, (answer) => {
        answer.resume();
        resolve(answer.statusCode);
      })
        .on('error', reject)
        .end();
    });

  test.each(Object.keys(pages))('%s', async (program) => {
    const port = await freePort();
    const file = path.join(directory, 'kubeconfig');
    const flags = [`--kubeconfig=${file}`, '--bind-address=127.0.0.1', `--secure-port=${port}`];
    const reviews = [`--authentication-kubeconfig=${file}`, `--authorization-kubeconfig=${file}`];
    const child = spawn(process.execPath, [path.join(directory, 'programs.cjs'), program, ...flags, ...reviews], {
      stdio: 'ignore',
    });
    children.push(child);
    const certain = { headers: { authorization: `Bearer ${monitoring}` } };
    // Client certificates are ignored until the CA bundle has been loaded.
    while ((await statusOf(port, '/metrics', admin).catch(() => 0)) !== 200)
      if (child.exitCode !== null) throw new Error(`${program} ended with ${child.exitCode}`);
    const refused = (status: number | undefined) => status === 401 || status === 403;
    for (const [page, who] of Object.entries(pages[program] ?? {})) {
      const [nobody, monitor, administrator] = await Promise.all(
        [{}, certain, admin].map((options) => statusOf(port, page, options)),
      );
      expect({
        page,
        who: refused(administrator)
          ? 'none'
          : refused(monitor)
            ? 'admins'
            : refused(nobody)
              ? 'monitoring'
              : 'everybody',
      }).toEqual({ page, who });
    }
    expect(await statusOf(port, '/metrics', { headers: { authorization: 'Bearer made-up' } })).toBe(401);
    // Every user may read the paths under /openapi.
    expect(await statusOf(port, '/openapi/../metrics', certain)).toBe(404);
  });
});
