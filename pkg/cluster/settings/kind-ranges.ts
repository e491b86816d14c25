import { parseRangeList, rangesOf } from '../config/address-ranges.ts';
import type { ClusterSpec } from './cluster-spec.ts';
import type { Fields } from './config-fields.ts';
import { choiceOf, withSource } from './spec-values.ts';

const isIpv6 = (cidr: string): boolean => cidr.includes(':');

/** Translates `ipFamily`, `podSubnet` and `serviceSubnet` of a kind file's `networking`, and adds to `warnings`. */
export function kindRanges(networking: Fields, warnings: string[]): ClusterSpec {
  const family = networking.parsed('ipFamily', (text) => choiceOf(text || 'ipv4', ['ipv4', 'ipv6', 'dual'])) ?? 'ipv4';
  if (family === 'ipv6')
    warnings.push(
      `${networking.pathOf('ipFamily')}: IPv6-only clusters are not supported; the cluster is dual-stack, and IPv4 is its primary family`,
    );
  const rangesIn = (name: string, fallback: string): string | undefined => {
    const [source, text] = [networking.pathOf(name), networking.string(name)];
    if (text === undefined || text === '') return undefined;
    const given = text.split(',');
    const [ipv4, ipv6] = [given.filter((cidr) => !isIpv6(cidr)), given.filter(isIpv6)];
    if (family === 'ipv4' && ipv6.length > 0)
      warnings.push(`the IPv6 range of ${source} is ignored: ${networking.pathOf('ipFamily')} is not "dual"`);
    if (family === 'dual' && ipv4.length > 0 && isIpv6(given[0] ?? ''))
      warnings.push(`the order of ${source} is ignored: IPv4 is always the primary family`);
    const list = [...(ipv4.length > 0 ? ipv4 : [fallback]), ...(family === 'ipv4' ? [] : ipv6)];
    return withSource(source, () => parseRangeList(list.join()));
  };
  const defaults = rangesOf({});
  return {
    ipFamily: family === 'ipv4' ? undefined : 'dual',
    podNetworkCidr: rangesIn('podSubnet', defaults.pods[0]),
    serviceCidr: rangesIn('serviceSubnet', defaults.services[0]),
  };
}
