import { readFileSync } from 'node:fs';

const ethernetMtu = 1500;
/** Docker Desktop's links have 65535, which no network between two nodes carries. */
const jumboMtu = 9000;

/**
 * Returns the MTU of the interface with the default route, at most 9000. Under a VPN it is lower, and the larger
 * packets of pods would be lost.
 */
export function defaultMtu(read = (file: string): string => readFileSync(file, 'utf8')): number {
  try {
    const device = /^(\S+)\t00000000\t/m.exec(read('/proc/net/route'))?.[1];
    return device === undefined ? ethernetMtu : Math.min(jumboMtu, Number(read(`/sys/class/net/${device}/mtu`)));
  } catch {
    // /sys may belong to another network namespace.
    return ethernetMtu;
  }
}
