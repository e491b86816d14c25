import type { IncomingMessage } from 'node:http';
import { VirtualClock } from '../../base/clock.ts';
import type { JsonObject } from '../../base/json.ts';
import { defaultKubernetesVersion } from '../../base/kubernetes-version.ts';
import { AccessReviews } from '../../client/access-reviews.ts';
import { settingsFrom } from '../settings/config.ts';
import { RequestAuth, requestedAction } from './request-auth.ts';

jest.mock('../../base/pki/verify-peer.ts', () => ({ peerCertificate: () => undefined }));

// A token is the name of its user, and that name is the one permission that the user has.
jest.spyOn(AccessReviews.prototype, 'userOf').mockImplementation(async (name) => {
  if (name === 'no-token-review') throw new Error('unavailable');
  return name === 'invalid' ? undefined : { name, groups: [] };
});
jest.spyOn(AccessReviews.prototype, 'decide').mockImplementation(async (user, attributes) => {
  if (user.name === 'no-access-review') throw new Error('unavailable');
  const { verb, subresource } = attributes as { readonly verb: string; readonly subresource: string };
  return { allowed: user.name === `${verb}-${subresource}`, reason: '' };
});

async function statusFor(request: string, token: string | undefined, config: JsonObject = {}): Promise<number> {
  const [method, url] = request.split(' ');
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  const webhooks = {
    authentication: { anonymous: { enabled: false }, webhook: { enabled: true } },
    authorization: { mode: 'Webhook' },
  };
  const settings = settingsFrom({ ...webhooks, ...config }, defaultKubernetesVersion);
  const auth = new RequestAuth(settings, 'w1', { client: () => undefined, clock: new VirtualClock() });
  const verdict = await auth.check({ method, url, headers } as IncomingMessage);
  return verdict.allowed ? 200 : verdict.status;
}

test.each([
  ['GET /stats/summary?a=b', 'get-stats', 200],
  ['GET /metrics', 'get-metrics', 200],
  ['GET /logs/syslog', 'get-log', 200],
  ['POST /checkpoint/a/b/c', 'create-checkpoint', 200],
  ['GET /runningpods/', 'get-pods', 200],
  ['GET /healthz', 'get-healthz', 200],
  ['GET /configz', 'get-configz', 200],
  ['GET /pods', 'get-proxy', 200],
  ['POST /exec/a/b/c', 'create-proxy', 200],
  ['POST /exec/a/b/c', 'get-proxy', 403],
  ['GET /metrics', 'get-proxy', 403],
  ['GET /pods', 'get-stats', 403],
  ['GET /pods', undefined, 401],
  ['GET /pods', 'invalid', 401],
  ['GET /pods', 'no-token-review', 401],
  ['GET /pods', 'no-access-review', 500],
])('%s with the token %s gets the status %i', async (request, token, status) => {
  expect(await statusFor(request, token)).toBe(status);
});

test('without the webhook, a token counts as anonymous', async () => {
  const authentication = { anonymous: { enabled: true }, webhook: { enabled: false } };
  expect(await statusFor('GET /pods', 'get-pods', { authentication })).toBe(403);
  expect(await statusFor('GET /pods', undefined, { authentication, authorization: { mode: 'AlwaysAllow' } })).toBe(200);
});

test.each([
  ['/stats/summary', 'stats'],
  ['/metrics', 'metrics'],
  ['/logs/', 'log'],
  ['/checkpoint/a', 'checkpoint'],
  ['/runningpods/', 'pods'],
  ['/healthz', 'healthz'],
  ['/configz', 'configz'],
  ['/podsx', 'proxy'],
])('%s is authorized as nodes/%s', (url, subresource) => {
  expect(requestedAction('POST', url)).toEqual({ verb: 'create', subresource });
});
