import { readFileSync } from 'node:fs';

const ethernetMtu = 1500;

/**
 * Returns the MTU of the interface with the default route, at most 1500. Under a VPN it is lower, and the larger packets
 * of pods would be lost.
 */
export function defaultMtu(read = (file: string): string => readFileSync(file, 'utf8')): number {
  try {
    const device = /^(\S+)\t00000000\t/m.exec(read('/proc/net/route'))?.[1];
    return device === undefined ? ethernetMtu : Math.min(ethernetMtu, Number(read(`/sys/class/net/${device}/mtu`)));
  } catch {
    // /sys may belong to another network namespace.
    return ethernetMtu;
  }
}
