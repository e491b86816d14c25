// Replaces the sandbox with a record of what is opened and changed in it.
import { sleep } from '../../../base/clock.ts';
import { runDuringTest, VirtualDependencies } from '../../../base/testing/service-rig.ts';
import { stub } from '../../../base/testing/stub.ts';
import { advanceSeconds, settled } from '../../../client/testing/virtual-time.ts';
import type { RegistryConfig } from '../../model/state/formats.ts';

const updatePorts = jest.fn<Promise<string[]>, [number[]]>();
const applyFirewall = jest.fn<Promise<void>, unknown[]>();
const deps = new VirtualDependencies();
let config: RegistryConfig;
let hostAddress = 'home';

jest.doMock('node:timers/promises', () => ({
  setTimeout: (delayMs: number, value: unknown, options: { signal: AbortSignal }) =>
    sleep(deps.clock, delayMs, options).then(() => value),
}));
jest.doMock('../../network/forwarding/forward-loopback.ts', () => ({
  LoopbackPorts: jest.fn(() => ({ update: updatePorts })),
}));
jest.doMock('../../network/uplink/registry-config.ts', () => ({ readRegistryConfig: () => config }));
jest.doMock('../../network/uplink/uplink-firewall.ts', () => ({
  applyFirewall,
  firewallOf: ({ network }: RegistryConfig) => network.hostLoopbackPorts ?? [],
  firewallRules: (ports: number[]) => [hostAddress, ...ports].join(' '),
}));

function storeConfig(network: object): void {
  config = stub({ gateway: '192.0.2.1', network });
}

async function start(network: object) {
  deps.logged.length = 0;
  hostAddress = 'home';
  updatePorts.mockReset().mockResolvedValue([]);
  applyFirewall.mockReset();
  storeConfig(network);
  const { HostAccess } = await import('./host-access.ts');
  const access = new HostAccess('/sandbox', 7, config, deps.logger);
  const stop = runDuringTest(access);
  await settled();
  return { access, stop };
}

const appliedRules = (): readonly unknown[] => applyFirewall.mock.calls.map((args) => args[2]);

test("an offline cluster gets the host's chosen ports, and no firewall", async () => {
  const { access, stop } = await start({ offline: true, hostLoopbackPorts: [5432] });
  storeConfig({ offline: true, hostLoopbackPorts: [5432, 6379] });
  await access.reload();
  await stop();
  expect(updatePorts.mock.calls).toEqual([[[5432]], [[5432, 6379]], [[]]]);
  expect(appliedRules()).toEqual([]);
});

test('a reload changes the firewall too, and fails for a port that is taken', async () => {
  const { access } = await start({ offline: false });
  storeConfig({ offline: false, hostLoopbackPorts: [5432] });
  await access.reload();
  expect(appliedRules()).toEqual(['home 5432']);
  updatePorts.mockResolvedValueOnce(['5432/UDP']);
  await expect(access.reload()).rejects.toThrow('cannot listen on 5432/UDP');
});

test("updates the firewall when the host's address changes, and warns once for each outage", async () => {
  await start({ offline: false });
  for (hostAddress of ['home', 'office']) {
    applyFirewall.mockRejectedValueOnce(new Error('busy')).mockRejectedValueOnce(new Error('busy'));
    await advanceSeconds(deps.clock, 20);
  }
  expect(appliedRules()).toEqual(['home', 'home', 'home', 'office', 'office', 'office']);
  expect(deps.logged).toHaveLength(2);
});
