import { mkdirSync, writeFileSync } from 'node:fs';
import { SystemClock } from '../../../../pkg/base/clock.ts';
import { createLogger } from '../../../../pkg/base/create-logger.ts';
import { SystemRandom } from '../../../../pkg/base/random.ts';
import { connectClient } from '../../../../pkg/client/connect-client.ts';
import { Informer } from '../../../../pkg/client/informer.ts';
import { inClusterConfig } from '../../../../pkg/client/kubeconfig.ts';
import { resourceClaims, resourceSlices } from '../../../../pkg/client/resources.ts';
import type { DeviceRequestAllocationResult, ResourceClaim } from '../../../../pkg/generated/types/resource-v1.ts';
import { FixtureDevicePlugin } from '../../../../pkg/kubelet/testing/fixture-device-plugin.ts';
import { FixtureDraDriver } from '../../../../pkg/kubelet/testing/fixture-dra-driver.ts';

/** A device plugin and a driver of dynamic resource allocation. Runs in a pod on a node. */
const kubelet = '/var/lib/kubelet';
const name = 'gadget.test';
const shared = `${kubelet}/plugins/${name}`;

const plugin = new FixtureDevicePlugin(`${kubelet}/device-plugins`, `${name}/gadget`, ['a', 'b']);
plugin.answer = (ids) => ({
  envs: { GADGETS: ids.join() },
  mounts: [{ container_path: '/gadget', host_path: shared, read_only: true }],
});
mkdirSync(shared, { recursive: true });
writeFileSync(`${shared}/model`, 'G1');
await plugin.serve();
await plugin.register();

const deps = { clock: new SystemClock(), random: new SystemRandom(), logger: createLogger('device-driver') };
const client = connectClient({ ...inClusterConfig(process.env), userAgent: 'device-driver' }, deps);
const claims = new Informer(client, resourceClaims, {}, deps);
const devicesOf = ({ status }: ResourceClaim): readonly DeviceRequestAllocationResult[] =>
  (status?.allocation?.devices?.results ?? []).filter((result) => result.driver === name);

const driver = new FixtureDraDriver(`${kubelet}/plugins_registry`, name);
driver.devices = (claim) => {
  const results = claims.list().filter(({ metadata }) => metadata.uid === claim.uid);
  writeFileSync(`${shared}/${claim.name ?? ''}`, 'prepared');
  return results.flatMap(devicesOf).map(({ request, pool, device, shareID }) => ({
    request_names: [request],
    pool_name: pool,
    device_name: device,
    ...(shareID === undefined ? {} : { share_id: shareID }),
  }));
};

/** Takes the device out of use. */
async function taint(broken: string): Promise<void> {
  const slice = await client.get(resourceSlices, { name: 'gadgets' });
  const devices = slice.spec.devices?.map((device) =>
    device.name === broken ? { ...device, taints: [{ key: `${name}/broken`, effect: 'NoSchedule' as const }] } : device,
  );
  await client.update(resourceSlices, { ...slice, spec: { ...slice.spec, devices } });
}

/** Attaches the devices that need it to their node, and reports that; a device named `broken` cannot be attached. */
async function attach(claim: ResourceClaim): Promise<void> {
  const waiting = devicesOf(claim).filter(({ bindingConditions = [] }) => bindingConditions.length > 0);
  if (waiting.length === 0 || claim.status.devices !== undefined) return;
  if (waiting.some(({ device }) => device === 'broken')) await taint('broken');
  const devices = waiting.map(({ driver: owner, pool, device }) => {
    const type = device === 'broken' ? `${name}/failed` : `${name}/attached`;
    const lastTransitionTime = new Date(deps.clock.nowMs()).toISOString().replace(/\.\d+/, '');
    const condition = { type, status: 'True' as const, reason: 'Cable', message: 'port 3', lastTransitionTime };
    return { driver: owner, pool, device, conditions: [condition] };
  });
  await client.update(resourceClaims, { ...claim, status: { ...claim.status, devices } }, { subresource: 'status' });
}

claims.onChange(({ kind, object }) => {
  if (kind !== 'deleted') void attach(object).catch((err: unknown) => deps.logger.warn({ err }, 'cannot attach'));
});
const end = new AbortController();
const watching = claims.run(end.signal);
await claims.waitForSync({});
await driver.serve();
await watching;
