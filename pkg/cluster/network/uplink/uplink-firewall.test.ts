import { allRanges, rangesOf } from '../../model/config/address-ranges.ts';
import { firewallRules } from './uplink-firewall.ts';

const firewall = {
  gateway: '192.168.1.1',
  clusterRanges: allRanges(rangesOf({})),
  loopbackPorts: [],
};
const rulesAbout = (address: string, isLoopback: boolean): readonly string[] =>
  firewallRules({ ...firewall, engineHost: { address, isLoopback } })
    .split('\n')
    .filter((rule) => rule.includes(address));

test("in a container, host.coxswain.internal leads to the engine's host", () => {
  expect(rulesAbout('203.0.113.7', false)).toEqual([expect.stringMatching(/-j DNAT --to-destination 203.0.113.7$/)]);
});

test("the engine's host is rejected if its address leads to the loopback interface", () => {
  expect(rulesAbout('203.0.113.7', true)).toEqual([expect.stringMatching(/-j REJECT$/)]);
});
