const isIpv6 = (ip: string): boolean => ip.includes(':');

/**
 * Returns the first address of each family, starting with the family of the node's first address. Network plugins can
 * report any number of addresses in any order.
 */
export function sortPodIps(ips: readonly string[], [hostIp = '']: readonly string[]): readonly string[] {
  return [isIpv6(hostIp), !isIpv6(hostIp)].flatMap((wanted) => ips.find((ip) => isIpv6(ip) === wanted) ?? []);
}
