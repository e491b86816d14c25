import { MemoryTables } from '../../../base/iptables/testing/memory-tables.ts';
import type { CommandRunner } from '../../../base/iptables/iptables.ts';

/** The routes, addresses and rules of a fake node. Counts the commands that are run. */
export class Kernel {
  readonly routes = new Map<string, string>();
  readonly tables = new MemoryTables();
  /** Addresses without a route. */
  readonly unreachable = new Set<string>();
  /** With the rest of the line that `ip` prints. */
  readonly addresses = new Map([['192.168.1.101', 'brd 192.168.1.255 scope global eth0']]);
  /** The addresses that were announced to neighbors. */
  readonly announced = new Set<string>();
  /** The devices that `ip link add` created. */
  readonly devices = new Set<string>();
  #calls = new Map<string, number>();
  readonly run: CommandRunner = (command, args, input) => {
    const call = `${command} ${command === 'ip' ? args.slice(0, 3).join(' ') : (args[4] ?? '')}`.trim();
    this.#calls.set(call, (this.#calls.get(call) ?? 0) + 1);
    const ofTables = this.tables.run(command, args, input);
    if (ofTables !== undefined) return Promise.resolve(ofTables);
    if (call === 'ip -force -batch -') this.#change(input);
    if (call.startsWith('ip link add')) this.devices.add(args[2] ?? '');
    if (call.startsWith('ip link show') && !this.devices.has(args[2] ?? ''))
      return Promise.resolve({ code: 1, stdout: '', stderr: 'Device does not exist.\n' });
    if (command === 'arping') this.announced.add(args.at(-1) ?? '');
    let stdout = '';
    if (call === 'ip -4 route show')
      stdout = [...this.routes].map(([range, via]) => `${range} via ${via} dev eth0\n`).join('');
    if (call === 'ip -o addr show')
      stdout = [...this.addresses].map(([address, rest]) => `2: eth0    inet ${address}/24 ${rest}\n`).join('');
    if (call === 'ip -o -force -batch')
      stdout = [...input.matchAll(/^route get (\S+)$/gm)]
        .filter(([, address = '']) => !this.unreachable.has(address))
        .map(([, address]) => `${address} dev eth0 src 192.168.1.101 \\    cache \n`)
        .join('');
    return Promise.resolve({ code: 0, stdout, stderr: '' });
  };

  #change(input: string): void {
    for (const [, verb, range = '', via = ''] of input.matchAll(/^route (\w+) (\S+)(?: via (\S+))?/gm))
      if (verb === 'del') this.routes.delete(range);
      else this.routes.set(range, via);
    for (const [, verb, address = '', metric] of input.matchAll(/^addr (\w+) ([^/]+)\/32 dev eth0(?: (metric \d+))?/gm))
      if (verb === 'del') this.addresses.delete(address);
      else this.addresses.set(address, `${metric ?? ''} scope global eth0`);
  }
  get rules(): readonly string[] {
    return this.tables
      .text()
      .split('\n')
      .filter((line) => line.startsWith('-A'));
  }
  takeCalls(): Readonly<Record<string, number>> {
    const calls = Object.fromEntries(this.#calls);
    this.#calls = new Map();
    return calls;
  }
}
