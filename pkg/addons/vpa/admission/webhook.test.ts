import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { HealthServer } from '../../../base/http/health-server.ts';
import { SystemClock } from '../../../base/clock.ts';
import { defaultKubernetesVersion } from '../../../base/kubernetes-version.ts';
import { SeededRandom } from '../../../base/random.ts';
import { freePorts } from '../../../base/testing/free-ports.ts';
import { listening } from '../../../base/testing/listening.ts';
import { storageResource } from '../../../apiserver/contracts/stored-resources.ts';
import { nodeOutgoing } from '../../../apiserver/outgoing/node-outgoing.ts';
import { MemoryStorage } from '../../../apiserver/storage/memory-storage.ts';
import { WebhookClient } from '../../../apiserver/webhook/webhook-client.ts';
import type { Reviewer } from './reviewer.ts';
import { webhookCertificate } from './serving-certificate.ts';
import { admissionWebhook } from './webhook.ts';

const clock = new SystemClock();
const storage = new MemoryStorage();
const client = new WebhookClient({
  storage,
  clock,
  outgoing: nodeOutgoing(),
  random: new SeededRandom(1),
  toEndpoints: false,
});
const stop = new AbortController();
let running: Promise<void>;
let call: (body: object) => Promise<unknown>;

/** Uses the API server's webhook client and the Service name, as configured in the manifest. */
beforeAll(async () => {
  const [port = 0] = await freePorts(1);
  const { ca, ...tls } = await webhookCertificate('vpa-webhook.kube-system', clock.nowMs());
  const reviewer = { review: ({ uid }: { uid: string }) => Promise.resolve({ uid, allowed: true }) };
  const extra = admissionWebhook(reviewer as unknown as Reviewer);
  running = new HealthServer({ address: '127.0.0.1', port, tls, checks: {}, extra }).run(stop.signal);
  await listening(port);
  const key = { namespace: 'kube-system', name: 'vpa-webhook' };
  const service = {
    kind: 'Service',
    apiVersion: 'v1',
    metadata: key,
    spec: { clusterIP: '127.0.0.1', ports: [{ port }] },
  };
  await storage.create(storageResource('', 'services', defaultKubernetesVersion) as never, key, service);
  const target = { service: { ...key, port }, caBundle: Buffer.from(ca).toString('base64') };
  call = (body) => client.call(target, body as never, { timeoutMs: 30_000, signal: stop.signal });
});

afterAll(async () => {
  client.close();
  stop.abort(new Error('test over'));
  await running;
});

test('serves reviews over TLS, and rejects other requests with the reason', async () => {
  const review = { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview' };
  const request = { uid: 'r1', resource: { group: '', version: 'v1', resource: 'pods' } };
  expect(await call({ ...review, request })).toEqual({ ...review, response: { uid: 'r1', allowed: true } });
  await expect(call(review)).rejects.toThrow('this is not an AdmissionReview of admission.k8s.io/v1');
  await expect(call({ ...review, request, padding: 'x'.repeat(9 * 1024 * 1024) })).rejects.toThrow();
});
