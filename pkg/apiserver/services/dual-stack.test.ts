import { dropUnneeded } from '../../api/kinds/core/service-update.ts';
import { VirtualClock } from '../../base/clock.ts';
import { must } from '../../base/assert.ts';
import type { JsonObject } from '../../base/json.ts';
import { defaultKubernetesVersion } from '../../base/kubernetes-version.ts';
import { silentLogger } from '../../base/log.ts';
import { SeededRandom } from '../../base/random.ts';
import { storageResource } from '../contracts/stored-resources.ts';
import { MemoryStorage } from '../storage/memory-storage.ts';
import { AddressAllocator, addresses } from './address-allocator.ts';
import { parseServiceRanges } from './service-range.ts';
import { PortAllocator } from './port-allocator.ts';
import { AllocationRepair } from './repair.ts';
import { ServiceHooks } from './service-hooks.ts';

const real = { dryRun: false };
const stored = (group: string, resource: string) =>
  must(storageResource(group, resource, defaultKubernetesVersion), 'it is stored');

function setUp(...ranges: readonly string[]) {
  const storage = new MemoryStorage();
  const deps = { clock: new VirtualClock(Date.parse('2026-03-01T12:00:00Z')), random: new SeededRandom(1) };
  const allocator = new AddressAllocator(
    parseServiceRanges(ranges.length === 0 ? ['10.96.0.0/24', 'fd00:10::/112'] : ranges),
    storage,
    deps,
  );
  const ports = new PortAllocator({ first: 30000, last: 32767 }, storage, deps.random);
  const hooks = new ServiceHooks(allocator, ports);
  const create = async (spec: JsonObject, name = 's'): Promise<JsonObject> => {
    const reservation = await hooks.beforeCreate(service(spec, name), real);
    await reservation.commit();
    return reservation.object;
  };
  const update = async (old: JsonObject, changes: JsonObject): Promise<JsonObject> => {
    const next = dropUnneeded({ ...old, spec: { ...(old['spec'] as JsonObject), ...changes } } as never, old as never);
    const reservation = await hooks.beforeUpdate(next, old, real);
    await reservation.commit();
    return reservation.object;
  };
  const records = async () => (await storage.list(addresses(), { match: 'latest' })).items.map(({ key }) => key.name);
  return {
    storage,
    ports,
    hooks,
    create,
    update,
    records,
    repair: new AllocationRepair({ storage, addresses: allocator, ports, logger: silentLogger, ...deps }),
  };
}

const service = (spec: JsonObject, name = 's'): JsonObject => ({
  kind: 'Service',
  apiVersion: 'v1',
  metadata: { name, namespace: 'a' },
  spec: { type: 'ClusterIP', ports: [{ port: 80, protocol: 'TCP' }], selector: { x: 'y' }, ...spec },
});
const specOf = (object: JsonObject) =>
  object['spec'] as {
    readonly clusterIP?: string;
    readonly clusterIPs?: readonly string[];
    readonly ipFamilies?: readonly string[];
    readonly ipFamilyPolicy?: string;
    readonly ports?: readonly { readonly nodePort?: number }[];
  };
const wrong = (text: string) => ({ status: 422, message: expect.stringContaining(text) });

describe('two families', () => {
  test('by policy: one, all that are configured, or both', async () => {
    const { create } = setUp();
    expect(specOf(await create({}))).toMatchObject({ ipFamilies: ['IPv4'], ipFamilyPolicy: 'SingleStack' });
    expect(specOf(await create({ ipFamilyPolicy: 'PreferDualStack' }, 'b')).clusterIPs).toHaveLength(2);
    expect(specOf(await create({ ipFamilyPolicy: 'RequireDualStack', ipFamilies: ['IPv6'] }, 'c'))).toMatchObject({
      ipFamilies: ['IPv6', 'IPv4'],
      clusterIP: expect.stringMatching(/^fd00:10::/),
    });
    expect(
      specOf(
        await create({ ipFamilyPolicy: 'PreferDualStack', clusterIP: 'fd00:10::7', clusterIPs: ['fd00:10::7'] }, 'd'),
      ),
    ).toMatchObject({ ipFamilies: ['IPv6', 'IPv4'], clusterIPs: ['fd00:10::7', expect.stringMatching(/^10\.96/)] });
    await expect(create({ ipFamilies: ['IPv4', 'IPv6'] }, 'e')).rejects.toMatchObject(
      wrong(
        "spec.ipFamilyPolicy: Invalid value: \"SingleStack\": must be 'RequireDualStack' or 'PreferDualStack' when multiple IP families are specified",
      ),
    );
    const single = setUp('10.96.0.0/24');
    expect(specOf(await single.create({ ipFamilyPolicy: 'PreferDualStack' })).ipFamilies).toEqual(['IPv4']);
    await expect(single.create({ ipFamilyPolicy: 'RequireDualStack' }, 'b')).rejects.toMatchObject(
      wrong('this cluster is not configured for dual-stack services'),
    );
    await expect(single.create({ clusterIP: 'fd00:10::7', clusterIPs: ['fd00:10::7'] }, 'c')).rejects.toMatchObject(
      wrong('spec.clusterIPs[0]: Invalid value: ["fd00:10::7"]: IPv6 is not configured on this cluster'),
    );
  });

  test('a second address is allocated and released, the first one stays', async () => {
    const { create, update, records } = setUp();
    const one = await create({});
    const two = await update(one, { ipFamilyPolicy: 'RequireDualStack' });
    expect(specOf(two).clusterIPs?.[0]).toBe(specOf(one).clusterIP);
    expect(await records()).toHaveLength(2);
    const { clusterIPs: _, ...reduced } = specOf(two);
    await expect(
      update(two, { ...reduced, clusterIPs: [specOf(two).clusterIP as string] } as never),
    ).rejects.toMatchObject(wrong("must be 'SingleStack' to release the secondary cluster IP"));
    const back = await update(two, { ipFamilyPolicy: 'SingleStack' });
    expect(specOf(back)).toMatchObject({ clusterIPs: [specOf(one).clusterIP], ipFamilies: ['IPv4'] });
    expect(await records()).toEqual([specOf(one).clusterIP]);
    await expect(
      update(one, {
        ipFamilyPolicy: 'RequireDualStack',
        ipFamilies: ['IPv4', 'IPv6'],
        clusterIPs: [specOf(one).clusterIP as string, 'fd00:11::1'],
      }),
    ).rejects.toMatchObject(
      wrong('failed to allocate IP fd00:11::1: the provided network does not match the current range'),
    );
    expect(await records()).toHaveLength(1);
  });

  test('type and families can change in one request', async () => {
    const { create, update, records, ports } = setUp();
    const external = await create({ type: 'ExternalName', externalName: 'x.example.com' });
    expect(await records()).toEqual([]);
    const exposed = await update(external, { type: 'NodePort', ipFamilyPolicy: 'RequireDualStack' });
    expect([specOf(exposed).clusterIPs?.length, (await ports.taken()).size]).toEqual([2, 1]);
    const narrow = await update(exposed, { type: 'ClusterIP', ipFamilyPolicy: 'SingleStack' });
    expect([specOf(narrow).clusterIPs?.length, (await ports.taken()).size, (await records()).length]).toEqual([
      1, 0, 1,
    ]);
    const wide = await update(narrow, { type: 'LoadBalancer', ipFamilyPolicy: 'PreferDualStack' });
    expect([specOf(wide).clusterIPs?.length, (await records()).length]).toEqual([2, 2]);
    await update(wide, { type: 'ExternalName', externalName: 'x' });
    expect(await records()).toEqual([]);
  });

  test('a headless service without selector has both families even where the cluster has one', async () => {
    const { create } = setUp('10.96.0.0/24');
    expect(specOf(await create({ clusterIP: 'None', clusterIPs: ['None'], selector: {} }))).toMatchObject({
      ipFamilyPolicy: 'RequireDualStack',
      ipFamilies: ['IPv4', 'IPv6'],
    });
  });

  test('a service with PreferDualStack is unchanged when the cluster loses a family', async () => {
    const { hooks } = setUp('10.96.0.0/24');
    const old = service({
      clusterIP: '10.96.0.9',
      clusterIPs: ['10.96.0.9', 'fd00:10::9'],
      ipFamilies: ['IPv4', 'IPv6'],
      ipFamilyPolicy: 'PreferDualStack',
    });
    const { object } = await hooks.beforeUpdate(
      { ...old, metadata: { name: 's', namespace: 'a', labels: { a: 'b' } } },
      old,
      real,
    );
    expect(specOf(object).clusterIPs).toHaveLength(2);
  });
});

describe('updates of ports', () => {
  test('keep node ports by name, and release the health check port with its policy', async () => {
    const { create, update, ports } = setUp();
    const old = await create({
      type: 'LoadBalancer',
      externalTrafficPolicy: 'Local',
      ports: [{ name: 'w', port: 80, protocol: 'TCP' }],
    });
    expect((await ports.taken()).size).toBe(2);
    const moved = await update(old, { ports: [{ name: 'w', port: 81, protocol: 'TCP' }] });
    expect(specOf(moved).ports?.[0]?.nodePort).toBe(specOf(old).ports?.[0]?.nodePort);
    const plain = await update(moved, { externalTrafficPolicy: 'Cluster' });
    expect([plain['spec'], (await ports.taken()).size]).toEqual([
      expect.not.objectContaining({ healthCheckNodePort: expect.anything() }),
      1,
    ]);
    await expect(
      update(plain, {
        ports: [
          { name: 'a', port: 1, protocol: 'TCP', nodePort: 31000 },
          { name: 'b', port: 2, protocol: 'TCP', nodePort: 31000 },
        ],
      }),
    ).rejects.toMatchObject({ status: 500, message: 'duplicate nodePort: {TCP 31000}' });
  });
  test('a health check port that is taken is an internal error, as in upstream', async () => {
    const { create } = setUp();
    await create({ type: 'NodePort', ports: [{ port: 80, nodePort: 30100 }] });
    await expect(
      create({ type: 'LoadBalancer', externalTrafficPolicy: 'Local', healthCheckNodePort: 30100 }, 'b'),
    ).rejects.toMatchObject({
      status: 500,
      message:
        'Internal error occurred: failed to allocate requested HealthCheck NodePort 30100: provided port is already allocated',
    });
  });
  test('a health check port cannot be a node port of the same service, nor one that it releases', async () => {
    const { create, update, ports } = setUp();
    const rejected = {
      status: 500,
      message:
        'Internal error occurred: failed to allocate requested HealthCheck NodePort 30200: provided port is already allocated',
    };
    const balancer = { type: 'LoadBalancer', externalTrafficPolicy: 'Local', healthCheckNodePort: 30200 };
    await expect(
      create({ ...balancer, ports: [{ port: 80, protocol: 'TCP', nodePort: 30200 }] }),
    ).rejects.toMatchObject(rejected);
    expect((await ports.taken()).size).toBe(0);
    const old = await create({ type: 'NodePort', ports: [{ port: 80, protocol: 'TCP', nodePort: 30200 }] });
    await expect(
      update(old, { ...balancer, ports: [{ port: 80, protocol: 'TCP', nodePort: 30201 }] }),
    ).rejects.toMatchObject(rejected);
  });
});

test('additional networks are used while they are ready and not being deleted', async () => {
  const { storage, create } = setUp('10.96.0.0/24');
  const network = (name: string, cidr: string, more: JsonObject = {}, status: JsonObject = {}): Promise<unknown> =>
    storage.create(
      stored('networking.k8s.io', 'servicecidrs'),
      { namespace: '', name },
      {
        kind: 'ServiceCIDR',
        apiVersion: 'networking.k8s.io/v1',
        metadata: { name, ...more },
        spec: { cidrs: [cidr] },
        status,
      },
    );
  const named = (address: string, name: string): Promise<JsonObject> =>
    create({ clusterIP: address, clusterIPs: [address] }, name);
  await network('kubernetes', '10.96.0.0/30');
  await network('extra', '10.200.0.0/30');
  await network('going', '10.201.0.0/24', { deletionTimestamp: '2026-03-01T12:00:00Z' });
  await network('unready', '10.202.0.0/24', {}, { conditions: [{ type: 'Ready', status: 'False' }] });
  await named('10.200.0.2', 'a');
  await expect(named('10.201.0.2', 'b')).rejects.toMatchObject(
    wrong('the provided network does not match the current range'),
  );
  await expect(named('10.202.0.2', 'c')).rejects.toMatchObject(
    wrong('the provided network does not match the current range'),
  );
  for (const name of ['d', 'e', 'f']) await create({}, name);
  await expect(create({}, 'g')).rejects.toMatchObject({
    status: 500,
    message: 'Internal error occurred: failed to allocate a serviceIP for Service "g": range is full',
  });
});

test('repair emits an event for every inconsistency, repaired or not', async () => {
  const { storage, repair } = setUp('10.96.0.0/24');
  const add = (name: string, spec: JsonObject): Promise<unknown> =>
    storage.create(stored('', 'services'), { namespace: 'a', name }, service(spec, name));
  await add('lost', { clusterIP: '10.96.0.5', clusterIPs: ['10.96.0.5'] });
  await add('twin', { clusterIP: '10.96.0.5', clusterIPs: ['10.96.0.5'] });
  await add('far', { clusterIP: '10.97.0.5', clusterIPs: ['10.97.0.5'], ports: [{ port: 1, nodePort: 80 }] });
  await add('port', {
    clusterIP: 'None',
    clusterIPs: ['None'],
    type: 'NodePort',
    ports: [{ port: 1, nodePort: 30001 }],
  });
  await repair.pass();
  await repair.pass();
  const said = (await storage.list(stored('', 'events'), { match: 'latest' })).items
    .map(
      ({ object }) =>
        `${String((object['involvedObject'] as JsonObject)['name'])} ${String(object['reason'])}: ${String(object['message'])}`,
    )
    .sort();
  expect(said).toEqual([
    'far ClusterIPOutOfRange: Cluster IP [IPv4]: 10.97.0.5 is not within any configured Service CIDR; please recreate service',
    'far PortOutOfRange: Port 80 is not within the port range 30000-32767; please recreate service',
    'lost ClusterIPNotAllocated: Cluster IP [IPv4]: 10.96.0.5 is not allocated; repairing',
    'port PortNotAllocated: Port 30001 is not allocated; repairing',
    'twin ClusterIPAlreadyAllocated: Cluster IP [IPv4]:10.96.0.5 was assigned to multiple services; please recreate service',
    'twin ClusterIPNotAllocated: Cluster IP [IPv4]: 10.96.0.5 is not allocated; repairing',
  ]);
});

test('the flag contains one network, or one per family', () => {
  expect(() => parseServiceRanges(['10.0.0.0/16', '10.1.0.0/16'])).toThrow('must be of different IP family');
  expect(() => parseServiceRanges(['fd00::/48'])).toThrow('the mask must be >= 64');
  expect(() => parseServiceRanges(['nonsense'])).toThrow('nonsense is not a network');
  expect(() => parseServiceRanges([])).toThrow('at least one');
});
