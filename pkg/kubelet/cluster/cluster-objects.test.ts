import { VirtualClock } from '../../base/clock.ts';
import { VirtualDependencies } from '../../base/testing/service-rig.ts';
import { stub } from '../../base/testing/stub.ts';
import { ClientError } from '../../client/client-error.ts';
import { secrets, serviceAccounts } from '../../client/resources.ts';
import { webPod } from '../testing/web-pod.ts';
import { ClusterObjects } from './cluster-objects.ts';

const unavailable = new ClientError('unavailable', 'connection refused', { status: 503, reason: 'ServiceUnavailable' });
const missing = new ClientError('notFound', 'not found', { status: 404, reason: 'NotFound' });

function connectedObjects() {
  const { clock } = new VirtualDependencies();
  let serial = 0;
  const get = jest.fn(async () => ({ serial: ++serial }));
  const createSubresource = jest.fn(
    async (..._args: unknown[]): Promise<object> => ({ status: { token: `token-${++serial}` } }),
  );
  const objects = new ClusterObjects(clock);
  objects.connect(stub({ get, createSubresource }), () => []);
  return { clock, objects, get, createSubresource };
}

test('caches an object briefly, and keeps it through an outage but not after its deletion', async () => {
  const { clock, objects, get } = connectedObjects();
  const readAfter = (delayMs: number): Promise<unknown> => {
    clock.advance(delayMs);
    return objects.secret('shop', 'login');
  };
  get.mockRejectedValueOnce(unavailable);
  await expect(readAfter(5000)).rejects.toBe(unavailable);
  expect(await readAfter(0)).toEqual({ serial: 1 });
  expect(await readAfter(10_000)).toEqual({ serial: 1 });
  expect(await readAfter(1)).toEqual({ serial: 2 });
  get.mockRejectedValueOnce(unavailable);
  expect(await readAfter(20_000)).toEqual({ serial: 2 });
  expect(get).toHaveBeenLastCalledWith(secrets, { namespace: 'shop', name: 'login' }, { deadlineMs: 3000 });
  get.mockRejectedValueOnce(missing);
  expect(await readAfter(20_000)).toBeUndefined();
});

describe('a service account token', () => {
  const pod = webPod({ serviceAccountName: 'robot' });

  test.each([
    [undefined, []],
    ['', []],
    ['vault', ['vault']],
  ])('is bound to its pod and to the audience %j', async (audience, audiences) => {
    const { objects, createSubresource } = connectedObjects();
    await objects.token(pod, audience, 600);
    const spec = { audiences, expirationSeconds: 600, boundObjectRef: { kind: 'Pod', name: 'web', uid: 'u' } };
    expect(createSubresource.mock.calls).toMatchObject([
      [serviceAccounts, { namespace: 'shop', name: 'robot' }, 'token', { spec }, {}],
    ]);
  });

  test.each([
    [1000, 800],
    [1_000_000, 86_400],
  ])('that lasts %i seconds is renewed after %i', async (lifetime, renewal) => {
    const { clock, objects } = connectedObjects();
    await objects.token(pod, '', lifetime);
    clock.advance(renewal * 1000 - 1);
    expect(await objects.token(pod, '', lifetime)).toBe('token-1');
    clock.advance(1);
    expect(await objects.token(pod, '', lifetime)).toBe('token-2');
  });

  test('is used through an outage until it expires, unless its account is gone', async () => {
    const { clock, objects, createSubresource } = connectedObjects();
    await objects.token(pod, '', 1000);
    createSubresource.mockRejectedValue(unavailable).mockRejectedValueOnce(missing);
    clock.advance(900_000);
    await expect(objects.token(pod, '', 1000)).rejects.toThrow('failed to fetch token: not found');
    expect(await objects.token(pod, '', 1000)).toBe('token-1');
    clock.advance(100_000);
    await expect(objects.token(pod, '', 1000)).rejects.toThrow('failed to fetch token: connection refused');
  });

  test('is forgotten with its pod, and is never empty', async () => {
    const { objects, createSubresource } = connectedObjects();
    await objects.token(pod, '', 600);
    createSubresource.mockResolvedValue({});
    objects.forgetPod('other');
    expect(await objects.token(pod, '', 600)).toBe('token-1');
    objects.forgetPod('u');
    await expect(objects.token(pod, '', 600)).rejects.toThrow('no token for service account "robot"');
  });
});

test('a standalone kubelet says that it has no API server', async () => {
  const objects = new ClusterObjects(new VirtualClock());
  await expect(objects.token(webPod(), '', 600)).rejects.toThrow('no API server');
  await expect(objects.attachment('disk')).rejects.toThrow('no API server');
});
