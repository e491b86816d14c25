import { SystemClock } from '../../../base/clock.ts';
import { silentLogger } from '../../../base/log.ts';
import { SeededRandom } from '../../../base/random.ts';
import { connectClient } from '../../../client/connect-client.ts';
import { resourceClaims } from '../../../client/resources.ts';
import { FakeApiServer } from '../../../client/testing/fake-api-server.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import type { ResourceClaim } from '../../../generated/types/resource-v1.ts';
import { ClaimWriter } from './claim-writer.ts';

const pod = { metadata: { name: 'p', namespace: 'x', uid: 'p' }, spec: {} } as unknown as Pod;
/** A claim that is allocated this device. `allocationTimestamp` is set once the allocation is written. */
const holding = (device?: string, allocationTimestamp?: string): ResourceClaim =>
  ({
    metadata: { name: 'c', namespace: 'x', uid: 'c', finalizers: ['resource.kubernetes.io/delete-protection'] },
    spec: { devices: { requests: [{ name: 'r' }] } },
    status:
      device === undefined
        ? {}
        : {
            allocation: {
              devices: { results: [{ request: 'r', driver: 'd', pool: 'p', device }] },
              ...(allocationTimestamp !== undefined && { allocationTimestamp }),
            },
          },
  }) as unknown as ResourceClaim;
const time = '2026-01-02T03:04:05Z';

async function reserved(planned: ResourceClaim, found: ResourceClaim, isDeleted = false): Promise<ResourceClaim> {
  const deps = { clock: new SystemClock(), random: new SeededRandom(5), logger: silentLogger };
  const server = new FakeApiServer(deps);
  await server.start();
  const client = connectClient({ server: server.url }, deps);
  server.seed(resourceClaims, found);
  if (isDeleted) server.remove(resourceClaims, 'x/c');
  try {
    return await new ClaimWriter(client, deps.clock).reserve(pod, planned, new AbortController().signal);
  } finally {
    client.close();
    await server.stop();
  }
}

test.each([
  ['its new devices', holding('a'), holding()],
  ['devices that another pod of the claim got for it just now', holding('a'), holding('a', time)],
  ['the devices that it has', holding('a', time), holding('a', time)],
])('a pod gets a claim with %s', async (_, planned, found) => {
  const { status } = await reserved(planned, found);
  expect(status.allocation?.devices?.results).toMatchObject([{ device: 'a' }]);
  expect(status.reservedFor).toMatchObject([{ uid: 'p' }]);
});

test.each([
  ['got other devices', holding('a'), holding('b', time), false, 'claim x/c got allocated elsewhere in the meantime'],
  ['lost its devices', holding('a', time), holding(), false, 'claim x/c lost its devices in the meantime'],
  ['was deleted', holding('a', time), holding('a', time), true, 'claim x/c got deleted in the meantime'],
])('a pod is scheduled again if its claim %s meanwhile', async (_, planned, found, isDeleted, message) => {
  await expect(reserved(planned, found, isDeleted)).rejects.toThrow(message);
});
