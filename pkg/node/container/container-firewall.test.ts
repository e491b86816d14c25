import { rangesOf } from '../../cluster/model/config/address-ranges.ts';
import { metadataRanges } from '../../cluster/model/config/egress-rules.ts';
import { containerFirewallRules } from './container-firewall.ts';

const uplink = { ranges: rangesOf({}), hostAddress: '172.17.0.1', reachesHostLoopback: false };
const rejection = `-A COXSWAIN-UPLINK -d ${metadataRanges.join(',')} -j REJECT`;

test('metadata services are rejected on every network of the container, and the host is not', () => {
  const rules = containerFirewallRules(uplink);
  expect(rules).toContain('-A FORWARD -o eth+ -j COXSWAIN-UPLINK');
  expect(rules).toContain(rejection);
  expect(rules).not.toContain(uplink.hostAddress);
});

test("only Podman's address of the host is exempt from the link-local range", () => {
  const withHost = (hostAddress: string): string => containerFirewallRules({ ...uplink, hostAddress });
  expect(withHost('169.254.1.2')).toContain(`-d 169.254.1.2 -j RETURN\n${rejection}`);
  expect(withHost('169.254.7.7')).not.toContain('169.254.7.7');
});

test("on Docker Desktop, only the node reaches the host, even if the pod range has the host's address", () => {
  const ranges = rangesOf({ podNetworkCidr: '192.168.0.0/16' });
  const rules = containerFirewallRules({ ranges, hostAddress: '192.168.65.254', reachesHostLoopback: true });
  expect(rules).toContain('-A FORWARD -d 192.168.65.254 -j REJECT');
  expect(rules).toContain('-A POSTROUTING -d 192.168.65.254 -j MASQUERADE');
});
