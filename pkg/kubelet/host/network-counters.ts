import { readFileSync } from 'node:fs';
import { attempt } from '../../base/errors.ts';

/** The cumulative counters of a network interface. */
export interface NetworkCounters {
  readonly name: string;
  readonly rxBytes: number;
  readonly rxPackets: number;
  readonly rxErrors: number;
  readonly rxDropped: number;
  readonly txBytes: number;
  readonly txPackets: number;
  readonly txErrors: number;
  readonly txDropped: number;
}

/** Skips the loopback and the host side of veth pairs, whose traffic is counted in the pod. */
const uncounted = /^(lo$|veth|docker|nerdctl)/;

/** Parses /proc/PID/net/dev, which has eight receive columns followed by eight transmit columns. */
export function parseNetDev(text: string): readonly NetworkCounters[] {
  return text
    .split('\n')
    .slice(2)
    .flatMap((line) => {
      const [name = '', rest = ''] = line.trim().split(/:\s*/);
      const columns = rest.split(/\s+/).map(Number);
      if (columns.length < 12 || uncounted.test(name)) return [];
      const [rxBytes = 0, rxPackets = 0, rxErrors = 0, rxDropped = 0] = columns;
      const [txBytes = 0, txPackets = 0, txErrors = 0, txDropped = 0] = columns.slice(8);
      return [{ name, rxBytes, rxPackets, rxErrors, rxDropped, txBytes, txPackets, txErrors, txDropped }];
    });
}

/** Returns the interfaces in a process's network namespace, or none if it has exited. */
export function networkCounters(pid: number | 'self'): readonly NetworkCounters[] {
  return attempt(() => parseNetDev(readFileSync(`/proc/${pid}/net/dev`, 'utf8'))) ?? [];
}
