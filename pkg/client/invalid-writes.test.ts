import { VirtualClock } from '../base/clock.ts';
import { silentLogger } from '../base/log.ts';
import { SeededRandom } from '../base/random.ts';
import type { Pod } from '../generated/types/core-v1.ts';
import { ApiClient } from './api-client.ts';
import { invalidWriteMessage, invalidWrites } from './invalid-writes.ts';
import { pods } from './resources.ts';
import { FakeApiServer } from './testing/fake-api-server.ts';
import { recordLoggedInvalidWrites } from './testing/logged-invalid-writes.ts';
import { MemoryTransport } from './testing/memory-transport.ts';
import type { Transport } from './transport.ts';

const { onRejected: failTest } = invalidWrites;
let reported: string[];
beforeEach(() => {
  reported = [];
  invalidWrites.onRejected = (description) => reported.push(description);
});
afterEach(() => {
  invalidWrites.onRejected = failTest;
});

test('the test runner observes invalid writes', () => {
  expect(failTest).toBeDefined();
});

function rejecting(cause: object): Transport {
  const status = { kind: 'Status', reason: 'Invalid', message: 'it is invalid', details: { causes: [cause] } };
  async function* body(): AsyncGenerator<string> {
    yield JSON.stringify(status);
  }
  return {
    send: async () => ({ status: 422, header: () => undefined, headers: () => [], body: body() }),
    close: () => undefined,
  };
}

const invalidField = { field: 'status.phase' };

test.each([
  ['the kubelet', 'kubelet/v1.36.0 (coxswain)', 'PATCH /api/v1/pods/web/status', invalidField, 1],
  ['a controller', 'kube-controller-manager', 'POST /api/v1/endpoints', invalidField, 1],
  ['a user', 'kubectl', 'PATCH /api/v1/pods/web/status', invalidField, 0],
  ["a controller with a user's template", 'kube-controller-manager', 'POST /api/v1/pods', invalidField, 0],
  ['a controller under an admission policy', 'kube-controller-manager', 'PUT /api/v1/pods/web', { message: 'no' }, 0],
])('reports the invalid writes of components only: %s', async (_, userAgent, request, cause, reports) => {
  const warn = jest.fn();
  const deps = { clock: new VirtualClock(), logger: { ...silentLogger, warn } };
  const noToken = { token: () => undefined };
  const client = new ApiClient({ server: 'http://memory' }, rejecting(cause), noToken, deps);
  const [method = '', path = ''] = request.split(' ');
  await expect(client.named(userAgent).withToken(noToken).raw(method, path, {})).rejects.toThrow('it is invalid');
  expect(reported).toHaveLength(reports);
  expect(warn).toHaveBeenCalledTimes(reports);
});

test('the fake API server rejects and reports a status that revives a completed container', async () => {
  const deps = { clock: new VirtualClock(), random: new SeededRandom(1), logger: silentLogger };
  const server = new FakeApiServer(deps);
  const podWith = (state: object): Pod =>
    ({
      metadata: { name: 'job', namespace: 'default' },
      spec: { restartPolicy: 'Never', containers: [{ name: 'main' }] },
      status: { containerStatuses: [{ name: 'main', state }] },
    }) as unknown as Pod;
  server.seed(pods, podWith({ terminated: { exitCode: 0 } }));
  const client = new MemoryTransport(server).client(deps);
  await expect(client.update(pods, podWith({ running: {} }), { subresource: 'status' })).rejects.toMatchObject({
    status: 422,
  });
  expect(reported).toEqual([expect.stringContaining('may not be transitioned to non-terminated state')]);
});

test("reports the invalid writes in another process's log", () => {
  recordLoggedInvalidWrites(`started\nW ${invalidWriteMessage} request="PUT /a"\nstopped\n`);
  expect(reported).toEqual([`W ${invalidWriteMessage} request="PUT /a"`]);
});
