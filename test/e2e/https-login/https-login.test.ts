/** A login through OIDC needs an issuer whose HTTPS URL is the same in the browser and in pods. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describeWith, hostFeature, installed } from '../../../pkg/base/testing/host-features.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { until } from '../../../pkg/base/testing/until.ts';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import { findChromium, openBrowser } from '../../integration/dashboard/browser.ts';
import { bundleProgram } from '../../support/bundle-program.ts';
import { OrdinaryUser } from '../../support/ordinary-user.ts';
import { TestCluster } from '../../support/test-cluster.ts';
import { testDriver } from '../../support/test-driver.ts';

jest.setTimeout(900_000);

/** The provider is behind an Ingress, and the application behind a Gateway. Neither has a certificate. */
const routes = `
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: provider}
spec:
  rules:
    - host: login.localhost
      http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: provider, port: {number: 8080}}}}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: edge}
spec: {gatewayClassName: coxswain, listeners: [{name: https, port: 9443, protocol: HTTPS}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app}
spec:
  parentRefs: [{name: edge}]
  hostnames: [app.localhost, app.localtest.me]
  rules: [{backendRefs: [{name: app, port: 8080}]}]`;

function program(name: string, image: string, env: Readonly<Record<string, string>>) {
  const variables = Object.entries({ ...env, NODE_EXTRA_CA_CERTS: '/app/ca.crt' });
  const container = {
    name,
    image,
    command: ['node', '/app/main.cjs'],
    env: variables.map(([variable, value]) => ({ name: variable, value })),
    readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 1 },
    volumeMounts: [{ name: 'app', mountPath: '/app' }],
  };
  const spec = {
    containers: [container],
    volumes: [{ name: 'app', configMap: { name } }],
    terminationGracePeriodSeconds: 1,
  };
  return JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name, labels: { app: name } }, spec });
}

async function homeThatTrusts(ca: string) {
  const home = temporaryDirectory('coxswain-browser-');
  const database = path.join(home, '.local/share/pki/nssdb');
  mkdirSync(database, { recursive: true });
  writeFileSync(path.join(home, 'ca.crt'), ca);
  await mustRun('certutil', ['-d', `sql:${database}`, '-N', '--empty-password']);
  await mustRun('certutil', ['-d', `sql:${database}`, '-A', '-t', 'C,,', '-n', 'coxswain', '-i', `${home}/ca.crt`]);
  return home;
}

const browsers = [installed('certutil'), hostFeature('Chromium', findChromium() !== undefined)];

describeWith(...browsers).each([
  { title: 'a quick cluster', flags: ['--quick'], isRootless: testDriver() === 'namespaces' },
  { title: 'a kubeadm cluster', flags: ['--workers=1', '--disable=metrics-server'], isRootless: false },
])('$title, rootless: $isRootless', ({ flags, isRootless }) => {
  let cluster: TestCluster;
  let ca: string;
  let issuer: string;
  let appUrl: string;

  async function httpsUrl(host: string) {
    let url: string | undefined;
    const isListed = async () => {
      const status = JSON.parse(await cluster.coxswain(['status', '--output=json']));
      url = status.routes.find((route: { host: string }) => route.host === host)?.httpsUrl;
      return url !== undefined;
    };
    await until(`${host} has a URL`, isListed, { timeoutMs: 180_000, intervalMs: 1_000 });
    return String(url);
  }

  async function fetchInPod(url: string) {
    const script = `fetch(process.argv[1], { redirect: 'manual' }).then((response) => console.log(response.status), console.log)`;
    return (await cluster.kubectl('exec', 'app', '--', 'node', '-e', script, url)).trim();
  }

  async function waitInPod(url: string, status: string) {
    let output = '';
    const responds = async () => (output = await fetchInPod(url).catch(String)) === status;
    await until(`a pod reaches ${url}`, responds, { timeoutMs: 120_000, intervalMs: 500, details: () => output });
  }

  async function logIn(home: string) {
    await using browser = await openBrowser({ HOME: home });
    const page = await browser.newPage();
    // The provider's pages name a font on the internet.
    await page.route('https://fonts.googleapis.com/**', (route) => route.abort());
    await page.goto(appUrl);
    await page.fill('[name=login]', 'ada');
    await page.fill('[name=password]', 'any');
    await page.getByRole('button', { name: 'Sign-in' }).click();
    await page.getByRole('button', { name: 'Continue' }).click();
    await page.waitForURL(`${appUrl}/callback*`);
    return await page.textContent('body');
  }

  beforeAll(async () => {
    cluster = new TestCluster(isRootless ? { user: new OrdinaryUser() } : {});
    await cluster.create(...flags);
    ca = await cluster.coxswain(['ca']);
    const hasGateways = async () => (await cluster.kubectl('get', 'gatewayclass/coxswain').catch(() => '')) !== '';
    await cluster.kubectl('create', 'ingress', 'first', '--rule=first.example.com/*=none:80');
    await until('the Gateway API is installed', hasGateways, { timeoutMs: 180_000, intervalMs: 1_000 });
    await cluster.apply(routes);
    issuer = await httpsUrl('login.localhost');
    appUrl = await httpsUrl('app.localhost');
    // The image of the ingress controller has Node.js.
    const imagePath = '--output=jsonpath={.spec.template.spec.containers[0].image}';
    const image = await cluster.kubectl('get', '--namespace=kube-system', 'deployment/ingress', imagePath);
    for (const name of ['provider', 'app']) {
      const outfile = path.join(temporaryDirectory('coxswain-login-'), 'main.cjs');
      bundleProgram({
        entryPoints: [path.join(import.meta.dirname, `${name}.mjs`)],
        outfile,
        minify: true,
        keepNames: true,
      });
      const data = { 'main.cjs': readFileSync(outfile, 'utf8'), 'ca.crt': ca };
      const configMap = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data };
      await cluster.coxswain(['kubectl', 'create', '-f', '-'], JSON.stringify(configMap));
      await cluster.apply(program(name, image, { ISSUER: issuer, APP_URL: appUrl }));
      await cluster.kubectl('expose', 'pod', name, '--port=8080');
    }
    await cluster.kubectl('wait', '--for=condition=Ready', 'pod/provider', 'pod/app', '--timeout=3m');
    await waitInPod(appUrl, '302');
  });
  afterAll(() => cluster.remove());

  test('a browser that trusts the CA logs in', async () => {
    expect(await logIn(await homeThatTrusts(ca))).toBe(`Hello, ada from ${issuer}`);
  });

  test('another browser rejects the certificate', async () => {
    await expect(logIn(temporaryDirectory('coxswain-browser-'))).rejects.toThrow('ERR_CERT_AUTHORITY_INVALID');
  });

  test('a pod resolves the other suffixes too, but no name without a route', async () => {
    expect(await fetchInPod(await httpsUrl('app.localtest.me'))).toBe('302');
    expect(await fetchInPod(appUrl.replace('app.', 'other.'))).toContain('getaddrinfo');
  });

  test('the URLs and the CA survive a rollback and a restart', async () => {
    await cluster.coxswain(['checkpoint']);
    await cluster.kubectl('delete', 'ingress/provider', 'httproute/app');
    await cluster.kubectl('wait', '--namespace=kube-system', 'service/ingress-local-hosts', '--for=delete');
    await cluster.coxswain(['rollback']);
    expect(await fetchInPod(appUrl)).toBe('302');
    await cluster.coxswain(['stop']);
    await cluster.coxswain(['start']);
    await waitInPod(appUrl, '302');
    expect(await logIn(await homeThatTrusts(ca))).toBe(`Hello, ada from ${issuer}`);
  });
});
