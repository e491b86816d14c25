import { rmSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { createSelfSigned } from '../../../pkg/base/pki/certificates.ts';
import {
  apply,
  curl,
  eventually,
  json,
  killOne,
  kubectl,
  clusterNode,
  pods,
  readyPods,
  tryKubectl,
} from './cluster.ts';
import { useCluster } from './use-cluster.ts';

useCluster('shared');

interface Addressed {
  readonly status: {
    readonly loadBalancer?: { readonly ingress?: readonly { readonly ip?: string }[] };
    readonly addresses?: readonly { readonly value: string }[];
  };
}

const namespace = 'edge';
const requestCount = 2;

/** The course's Ingress, plus a backend. */
const courseIngress = `
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: my-ingress
  namespace: ${namespace}
spec:
  rules:
  - host: myapp.example.com
    http:
      paths:
      - path: /api
        pathType: Prefix
        backend:
          service:
            name: backend-service
            port:
              number: 80
`;

/** The course's Gateway and HTTPRoute, with the installed GatewayClass. */
const courseGateway = `
apiVersion: gateway.networking.k8s.io/v1beta1
kind: Gateway
metadata:
  name: mygateway
  namespace: ${namespace}
spec:
  gatewayClassName: coxswain
  listeners:
    - name: http-a
      hostname: "a.example.com"
      port: 80
      protocol: HTTP
    - name: https-b
      hostname: "b.example.com"
      port: 443
      protocol: HTTPS
      tls:
        mode: Terminate
        certificateRefs:
          - name: mygateway-credential
---
apiVersion: gateway.networking.k8s.io/v1beta1
kind: HTTPRoute
metadata:
  name: httpbin
  namespace: ${namespace}
spec:
  parentRefs:
  - name: mygateway
  rules:
  - matches:
    - path:
        type: PathPrefix
        value: /status
    - path:
        type: PathPrefix
        value: /delay
    filters:
    - type: URLRewrite
      urlRewrite:
        path:
          type: ReplaceFullPath
          replaceFullPath: /
    backendRefs:
    - name: backend-service
      port: 80
`;

/** Sends a request from a node, and returns the status and the body. */
async function request(address: string, path: string, host: string, ...flags: readonly string[]): Promise<string> {
  const { stdout } = await curl(
    'w2-k8s',
    `http://${address}${path}`,
    '-H',
    `Host: ${host}`,
    '-w',
    '%{http_code}',
    ...flags,
  );
  return stdout;
}

/** Sends requests from a node continuously. `stop` returns their number, and the responses that were not 200. */
function sendRequests(address: string): { stop(): Promise<{ sent: number; failed: readonly string[] }> } {
  const script = `i=0; while [ ! -e /tmp/edge-stop ]; do i=$((i+1)); c=$(curl -s -o /dev/null --max-time 20 -H 'Host: myapp.example.com' -w '%{http_code}' http://${address}/api); [ "$c" = 200 ] || echo "$c"; done; echo "sent $i"`;
  const running = Array.from({ length: requestCount }, () => clusterNode('w2-k8s').exec(['sh', '-c', script]));
  return {
    stop: async () => {
      await clusterNode('w2-k8s').exec(['touch', '/tmp/edge-stop']);
      const lines = (await Promise.all(running)).flatMap(({ stdout }) => stdout.trim().split('\n'));
      await clusterNode('w2-k8s').exec(['rm', '/tmp/edge-stop']);
      const counts = lines.filter((line) => line.startsWith('sent ')).map((line) => Number(line.slice(5)));
      return {
        sent: counts.reduce((sum, count) => sum + count, 0),
        failed: lines.filter((line) => /^\d+$/.test(line)),
      };
    },
  };
}

async function ingressAddress(name: string): Promise<string> {
  const found = await eventually(
    `${name} has an address`,
    () => json<Addressed>('get', 'ingress', name, '-n', namespace),
    ({ status }) => status.loadBalancer?.ingress?.[0]?.ip !== undefined,
  );
  return found.status.loadBalancer?.ingress?.[0]?.ip ?? '';
}

describe('ingress and gateway', () => {
  let address = '';
  beforeAll(async () => {
    await tryKubectl(['create', 'namespace', namespace]);
    await kubectl('create', 'deployment', 'backend', '-n', namespace, '--image=nginx:1.22.1', '--replicas=2');
    await kubectl('expose', 'deployment', 'backend', '-n', namespace, '--name=backend-service', '--port=80');
    await readyPods('app=backend', 2, namespace);
    await apply(
      courseIngress.replace(
        '  name: my-ingress',
        '  name: my-ingress\n  annotations: {nginx.ingress.kubernetes.io/rewrite-target: /}',
      ),
    );
    address = await ingressAddress('my-ingress');
  });
  afterAll(async () => {
    await tryKubectl(['delete', 'namespace', namespace, '--wait=false']);
    rmSync('/tmp/edge-cert', { recursive: true, force: true });
  });

  test("the course's Ingress routes to its backend, by address and by node port", async () => {
    await eventually(
      'the page',
      () => request(address, '/api', 'myapp.example.com'),
      (text) => text.includes('Welcome to nginx!'),
    );
    expect(await request(address, '/', 'myapp.example.com')).toContain('404');
    expect(await request(address, '/api', 'other.example.com')).toContain('404');
    const nodePort = await kubectl(
      'get',
      'service',
      'ingress',
      '-n',
      'kube-system',
      '-o',
      'jsonpath={.spec.ports[0].nodePort}',
    );
    const node = await kubectl('get', 'node', 'w1-k8s', '-o', 'jsonpath={.status.addresses[0].address}');
    expect(await request(`${node}:${nodePort}`, '/api', 'myapp.example.com')).toContain('Welcome to nginx!');
    expect(await kubectl('get', 'ingress', '-n', namespace)).toMatch(
      /my-ingress +coxswain +myapp\.example\.com +\S+ +80/,
    );
  });

  test("the course's Gateway and HTTPRoute, with TLS", async () => {
    const { cert, key } = await createSelfSigned('b.example.com', Date.now());
    const encoded = (text: string): string => Buffer.from(text).toString('base64');
    await apply(
      `apiVersion: v1\nkind: Secret\ntype: kubernetes.io/tls\nmetadata: {name: mygateway-credential, namespace: ${namespace}}\ndata: {tls.crt: ${encoded(cert)}, tls.key: ${encoded(key)}}`,
    );
    await apply(courseGateway);
    await kubectl('wait', '--for=condition=Programmed', 'gateway/mygateway', '-n', namespace, '--timeout=60s');
    const gateway =
      (await json<Addressed>('get', 'gateway', 'mygateway', '-n', namespace)).status.addresses?.[0]?.value ?? '';
    await eventually(
      'the page',
      () => request(gateway, '/status/200', 'a.example.com'),
      (text) => text.includes('Welcome to nginx!'),
    );
    expect(await request(gateway, '/other', 'a.example.com')).toContain('404');
    const secure = await curl(
      'w2-k8s',
      'https://b.example.com/delay/1',
      '-k',
      '--resolve',
      `b.example.com:443:${gateway}`,
    );
    expect(secure.stdout).toContain('Welcome to nginx!');
  });

  test('no request is lost while pods are replaced, and few when the controller or the proxy is killed', async () => {
    const rollout = sendRequests(address);
    await kubectl('rollout', 'restart', 'deployment/backend', '-n', namespace);
    await kubectl('rollout', 'status', 'deployment/backend', '-n', namespace, '--timeout=120s');
    // The pods have no preStop hook. If several stopped at once, every retry of a request could reach one of them.
    for (const replicas of [4, 3, 2, 1]) {
      await kubectl('scale', 'deployment/backend', '-n', namespace, `--replicas=${replicas}`);
      await readyPods('app=backend', replicas, namespace);
    }
    const replaced = await rollout.stop();

    const [edge] = await pods('k8s-app=ingress', 'kube-system');
    const withoutController = sendRequests(address);
    await killOne(edge?.spec.nodeName ?? '', 'ingress-controller');
    await kubectl('scale', 'deployment/backend', '-n', namespace, '--replicas=2');
    await readyPods('app=backend', 2, namespace);
    const controllerKilled = await withoutController.stop();

    const withoutProxy = sendRequests(address);
    const script = 'for p in /proc/[0-9]*; do [ "$(cat $p/comm)" != haproxy ] || kill -9 ${p#/proc/}; done';
    await kubectl('exec', '-n', 'kube-system', edge?.metadata.name ?? '', '--', 'sh', '-c', script);
    await eventually(
      'the proxy is back',
      () => request(address, '/api', 'myapp.example.com'),
      (text) => text.includes('Welcome to nginx!'),
    );
    const proxyKilled = await withoutProxy.stop();

    process.stdout.write(`requests sent and failed: ${JSON.stringify({ replaced, controllerKilled, proxyKilled })}\n`);
    expect(replaced.sent).toBeGreaterThan(20);
    expect(replaced.failed).toEqual([]);
    expect(controllerKilled.failed).toEqual([]);
    expect(proxyKilled.failed.length).toBeLessThan(proxyKilled.sent / 2);
  });
});
