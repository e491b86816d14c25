import { ApiConnection } from './api.ts';

export interface Target {
  readonly port: number;
  readonly caFile: string;
  readonly token: string;
}

export interface Measurement {
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
}

export const tableAccept = 'application/json;as=Table;v=v1;g=meta.k8s.io';
export const protobufAccept = 'application/vnd.kubernetes.protobuf';

export function podText(name: string): string {
  return JSON.stringify({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace: 'default', labels: { app: 'bench', index: name } },
    spec: {
      containers: [
        {
          name: 'web',
          image: 'nginx:1.22.1',
          ports: [{ containerPort: 80 }],
          env: [{ name: 'A', value: 'b' }],
          resources: { requests: { cpu: '100m', memory: '64Mi' }, limits: { memory: '128Mi' } },
          readinessProbe: { httpGet: { path: '/', port: 80 } },
        },
      ],
      tolerations: [{ key: 'dedicated', operator: 'Equal', value: 'x', effect: 'NoSchedule' }],
    },
  });
}

function figures(latencies: number[], elapsedMs: number): Measurement {
  latencies.sort((a, b) => a - b);
  const at = (share: number): number =>
    latencies[Math.min(latencies.length - 1, Math.floor(latencies.length * share))] ?? NaN;
  return { perSecond: latencies.length / (elapsedMs / 1000), p50Ms: at(0.5), p99Ms: at(0.99) };
}

/** Makes `count` calls, at most `clients` at a time. */
async function calls(
  target: Target,
  clients: number,
  count: number,
  call: (connection: ApiConnection, n: number) => Promise<{ readonly status: number }>,
): Promise<Measurement> {
  const connections = Array.from(
    { length: Math.min(4, clients) },
    () => new ApiConnection(target.port, target.caFile, target.token),
  );
  const latencies: number[] = [];
  let next = 0;
  const startMs = performance.now();
  await Promise.all(
    Array.from({ length: clients }, async (_, i) => {
      while (next < count) {
        const n = next++;
        const beganMs = performance.now();
        const { status } = await call(connections[i % connections.length] as ApiConnection, n);
        if (status >= 300) throw new Error(`call ${n} returned status ${status}`);
        latencies.push(performance.now() - beganMs);
      }
    }),
  );
  const result = figures(latencies, performance.now() - startMs);
  for (const connection of connections) connection.close();
  return result;
}

const pods = '/api/v1/namespaces/default/pods';

export function createPods(target: Target, clients: number, from: number, count: number): Promise<Measurement> {
  return calls(target, clients, count, (connection, n) =>
    connection.request({ method: 'POST', path: pods, body: podText(`p${String(from + n)}`) }),
  );
}
export function getPods(target: Target, clients: number, from: number, count: number): Promise<Measurement> {
  return calls(target, clients, count, (connection, n) =>
    connection.request({ path: `${pods}/p${String(from + (n % 200))}` }),
  );
}
export function patchPods(target: Target, clients: number, from: number, count: number): Promise<Measurement> {
  return calls(target, clients, count, (connection, n) =>
    connection.request({
      method: 'PATCH',
      path: `${pods}/p${String(from + (n % 200))}`,
      type: 'application/strategic-merge-patch+json',
      body: JSON.stringify({ metadata: { annotations: { n: String(n) } } }),
    }),
  );
}
/** Lists pods, two requests at a time, like several informers that start together. */
export function listPods(target: Target, accept: string, count: number): Promise<Measurement> {
  return calls(target, 2, count, (connection) => connection.request({ path: `${pods}?resourceVersion=0`, accept }));
}
