// Replaces the sandbox with a record of what is opened, relayed and changed in it.
import { sleep } from '../../../base/clock.ts';
import { runDuringTest, VirtualDependencies } from '../../../base/testing/service-rig.ts';
import { replaceExports } from '../../../base/testing/simulated-host/simulated-host.ts';
import { stub } from '../../../base/testing/stub.ts';
import { advanceSeconds, settled } from '../../../client/testing/virtual-time.ts';
import type { PortRequest } from '../../../host-network/forwarding/forward-listen.ts';

const calls: string[] = [];
const applyFirewall = jest.fn<Promise<void>, unknown[]>();
const deps = new VirtualDependencies();
let rules = '';
let takenProtocol = '';

jest.doMock('node:timers/promises', () => ({
  setTimeout: (delayMs: number, value: unknown, options: { signal: AbortSignal }) =>
    sleep(deps.clock, delayMs, options).then(() => value),
}));
jest.doMock('../../../host-network/forwarding/forward-listen.ts', () => ({
  openPortsThrough: async (_command: unknown, requests: PortRequest[]) =>
    requests.map(({ protocol, candidates: [port] }) =>
      protocol === takenProtocol ? undefined : { server: { close: () => calls.push(`close ${port}`) } },
    ),
}));
replaceExports('host-network/forwarding/forward-loopback', {
  forwardToLoopback: (_requests: unknown, listeners: unknown[]) => calls.push(`forward ${listeners.length} ports`),
});
jest.doMock('../../../host/sandbox-process.ts', () => ({ sandboxPid: () => 7 }));
jest.doMock('../../../host/toolbox.ts', () => ({ toolboxFor: () => ({ nsenter: () => [] }) }));
jest.doMock('../../../host-network/uplink/uplink-resolver.ts', () => ({
  relayQueries: () => calls.push('relay queries'),
}));
jest.doMock('../../../host-network/uplink/uplink-firewall.ts', () => ({
  applyFirewall,
  firewallOf: () => undefined,
  firewallRules: () => rules,
  runInSandboxNetwork: (_root: string, _pid: number, command: string[]) => calls.push(command.slice(0, 3).join(' ')),
  uplinkNetwork: { resolver: '192.0.2.53' },
}));

async function start(network: object): Promise<() => Promise<void>> {
  calls.length = 0;
  deps.logged.length = 0;
  const { hostAccess } = await import('./host-access.ts');
  const stop = runDuringTest(hostAccess('/sandbox', stub({ gateway: '192.0.2.1', network }), deps.logger));
  await settled();
  return stop;
}

test("an offline cluster gets the host's chosen ports, but no DNS", async () => {
  const stop = await start({ offline: true, hostLoopbackPorts: [5432] });
  expect(calls).toEqual(['forward 2 ports']);
  await stop();
  expect(calls.slice(1)).toEqual(['close 5432', 'close 5432']);
});

test.each([
  ['', ['ip addr replace', 'relay queries', 'relay queries'], 0],
  ['UDP', ['ip addr replace', 'close 53', 'ip addr del'], 1],
])('answers DNS queries on both protocols or on none, if "%s" is taken', async (protocol, expected, warnings) => {
  takenProtocol = protocol;
  await start({ offline: false });
  takenProtocol = '';
  expect(calls.slice(1)).toEqual(expected);
  expect(deps.logged).toHaveLength(warnings);
});

test("updates the firewall when the host's address changes, and warns once for each outage", async () => {
  await start({ offline: false });
  for (rules of ['home', 'office']) {
    applyFirewall.mockRejectedValueOnce(new Error('busy')).mockRejectedValueOnce(new Error('busy'));
    await advanceSeconds(deps.clock, 20);
  }
  expect(applyFirewall.mock.calls.map((args) => args[2])).toEqual([
    'home',
    'home',
    'home',
    'office',
    'office',
    'office',
  ]);
  expect(deps.logged).toHaveLength(2);
});
