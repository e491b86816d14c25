import { SystemClock } from '../../../base/clock.ts';
import type { JsonObject } from '../../../base/json.ts';
import { testDeps } from '../../authentication/testdata/deps.ts';
import type { AdmissionAttributes } from '../../contracts/admission-plugin.ts';
import { functionOutgoing, type FunctionResponse } from '../../outgoing/function-outgoing.ts';
import { readAdmissionConfig } from '../admission-config.ts';
import { imagePolicyWebhook } from './image-policy-webhook.ts';

const kubeconfig = (cluster: string): string =>
  `{current-context: x, contexts: [{name: x, context: {cluster: c}}], clusters: [{name: c, cluster: {${cluster}}}]}`;
const policy = (fields = ''): string => `{imagePolicy: {kubeConfigFile: kubeconfig, retryBackoff: -1, ${fields}}}`;
const admissionFile = (fields: string, apiVersion = 'apiserver.config.k8s.io/v1'): string =>
  `{apiVersion: ${apiVersion}, kind: AdmissionConfiguration, plugins: [{name: ImagePolicyWebhook, ${fields}}]}`;
const decision = (status: JsonObject): FunctionResponse => ({ body: JSON.stringify({ status }) });

const pod = {
  metadata: { name: 'web', annotations: { 'my.image-policy.k8s.io/ticket': '1', private: 'x' } },
  spec: { containers: [{ image: 'app' }], initContainers: [{ image: 'init' }], ephemeralContainers: [{ image: 'sh' }] },
};

async function start(
  file: string,
  response: FunctionResponse | Error,
  cluster = 'server: "https://backend.test/scan"',
) {
  const reviews: JsonObject[] = [];
  const outgoing = functionOutgoing(({ body }) => {
    reviews.push(JSON.parse(body as string).spec);
    if (response instanceof Error) throw response;
    return response;
  });
  const clock = new SystemClock();
  const time = jest.spyOn(clock, 'monotonicMs').mockReturnValue(0);
  const deps = { ...testDeps(), clock, outgoing };
  deps.files.set('main', file).set('policy', policy()).set('kubeconfig', kubeconfig(cluster));
  const settings = await readAdmissionConfig('main', { readText: deps.readText, resolve: (_, name) => name });
  const plugin = await imagePolicyWebhook(settings, deps);
  const annotate = jest.fn();
  const admit = async (subresource = ''): Promise<void> => {
    const attributes = {
      group: '',
      resource: 'pods',
      subresource,
      namespace: 'shop',
      name: 'web',
      object: pod,
      annotate,
    };
    if (plugin.handles('UPDATE', attributes)) await plugin.validate?.(attributes as unknown as AdmissionAttributes);
  };
  return { admit, reviews, annotate, time };
}

test.each([
  policy(),
  '{imagePolicy: {kubeconfigFile: kubeconfig}}',
  admissionFile(`configuration: ${policy()}`),
  admissionFile('path: policy', 'apiserver.k8s.io/v1alpha1'),
])('reviews a pod with the configuration %s', async (file) => {
  const { admit, reviews, annotate } = await start(file, decision({ reason: 'old', auditAnnotations: { by: 'scan' } }));
  await expect(admit()).rejects.toThrow('is forbidden: image policy webhook backend denied one or more images: old');
  expect(reviews).toEqual([
    {
      containers: [{ image: 'app' }, { image: 'init' }],
      annotations: { 'my.image-policy.k8s.io/ticket': '1' },
      namespace: 'shop',
    },
  ]);
  expect(annotate).toHaveBeenCalledWith('imagepolicywebhook.image-policy.k8s.io/by', 'scan');
});

test('reviews the images of ephemeral containers', async () => {
  const { admit, reviews } = await start(policy('defaultAllow: true'), decision({ allowed: false }));
  await admit('status');
  await expect(admit('ephemeralcontainers')).rejects.toThrow('one or more images rejected by webhook backend');
  expect(reviews).toMatchObject([{ containers: [{ image: 'sh' }] }]);
});

test.each([
  [true, '', 1],
  [false, '', 2],
  [true, 'allowTTL: 10', 2],
  [false, 'denyTTL: 50', 1],
  [true, 'allowTTL: -1', 3],
])('with allowed=%s and {%s}, three requests in 40 seconds cause %d reviews', async (allowed, fields, count) => {
  const { admit, reviews, time } = await start(policy(fields), decision({ allowed }));
  for (const seconds of [0, 5, 40]) {
    time.mockReturnValue(seconds * 1000);
    await Promise.allSettled([admit()]);
  }
  expect(reviews).toHaveLength(count);
});

test.each([
  ['an error on the server ("down")', { status: 500, body: 'down' }, 5],
  ['the server is currently unable', { status: 503 }, 1],
  ['0-length response', {}, 1],
  ['status.allowed', decision({ allowed: 'true' }), 1],
  ['Post "https://backend.test/scan?timeout=30s": dial tcp', Object.assign(new Error(), { code: 'ECONNREFUSED' }), 1],
])('defaultAllow decides after the failure: %s', async (message, response, attempts) => {
  const closed = await start(policy(), response);
  await expect(closed.admit()).rejects.toThrow(message);
  expect(closed.reviews).toHaveLength(attempts);
  const open = await start(policy('defaultAllow: true'), response);
  await open.admit();
  expect(open.annotate).toHaveBeenCalledWith('imagepolicywebhook.image-policy.k8s.io/failed-open', 'true');
});

test.each([
  [`couldn't init admission plugin "ImagePolicyWebhook": no config specified`, admissionFile(''), undefined],
  ['no file missing', admissionFile('path: missing'), undefined],
  ['set imagePolicy.kubeConfigFile', '{imagePolicy: {}}', undefined],
  ['valid value is between 1s and 30m0s, got 1h0m0s', policy('allowTTL: 3600'), undefined],
  ['imagePolicy.denyTTL', policy('denyTTL: 50s'), undefined],
  ['no cluster "c" with a server', policy(), ''],
  ['no file /ca.crt', policy(), 'server: "https://backend.test", certificate-authority: /ca.crt'],
  ['unable to load root certificates', policy(), 'server: "https://backend.test", certificate-authority-data: eA=='],
])('the server does not start: %s', async (message, file, cluster) => {
  await expect(start(file, {}, cluster)).rejects.toThrow(message);
});
