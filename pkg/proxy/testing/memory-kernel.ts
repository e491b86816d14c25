import { MemoryTables } from '../../base/iptables/testing/memory-tables.ts';
import type { CommandRunner } from '../../base/iptables/iptables.ts';
import { ipvsDevice } from '../ipvs/ipvs-writer.ts';

/** A simulated kernel: iptables and nftables rules, virtual servers, ipsets, and the addresses of kube-ipvs0. */
export class MemoryKernel {
  /** From a virtual server to its backends' weight and connections. */
  readonly servers = new Map<string, Map<string, { weight: string; connections: number }>>();
  /** The backend of a firewall-mark virtual server, which always belongs to the user. */
  marked = '';
  addresses: Set<string> | undefined;
  readonly tables = new MemoryTables();
  readonly sets = new Map<string, Set<string>>();
  /** The commands applied to each nftables table since it was created. */
  readonly nft = new Map<string, readonly string[]>();
  /** The stdin of each command, in order. */
  told: string[] = [];
  rejection = '';
  readonly run: CommandRunner = (command, args, input) => {
    const ofTables = this.tables.run(command, args, input);
    if (ofTables !== undefined) return Promise.resolve(ofTables);
    let [code, stdout, stderr] = [0, '', ''];
    const lines = input.split('\n').filter((line) => line !== '');
    if (command === 'ipvsadm' && args[0] === '-Ln') stdout = this.#listing();
    if (command === 'ipvsadm' && args[0] === '-R') {
      stderr = this.rejection;
      for (const line of stderr === '' ? lines : []) stderr += this.#changeServers(line);
    }
    if (command === 'nft' && args[0] === '-f') for (const line of lines) this.#changeNft(line);
    if (command === 'nft' && args.includes('list') && !this.nft.has(args.slice(-2).join(' '))) code = 1;
    if (command === 'ipset' && args[0] === 'restore') for (const line of lines) this.#changeSets(line);
    if (command === 'ipset' && args[0] === 'list')
      stdout = [...this.sets]
        .map(([name, { size }]) => `Name: ${name}\nType: hash:ip\nNumber of entries: ${size}\n`)
        .join('\n');
    if (command === 'ip' && args.includes('show')) {
      if (this.addresses === undefined) code = 1;
      stdout = [...(this.addresses ?? [])].map((ip) => `7: ${ipvsDevice}    inet ${ip}/32 scope global\n`).join('');
    }
    if (command === 'ip' && args.includes('-batch')) for (const line of lines) stderr += this.#changeAddresses(line);
    if (command === 'ip' && args[1] === 'delete') this.addresses = undefined;
    if ((command === 'ip' && args.includes('-batch')) || args[0] === '-R') this.told.push(...lines);
    return Promise.resolve({ code, stdout, stderr });
  };

  #changeSets(line: string): void {
    const [verb, name = '', element = ''] = line.split(' ');
    if (verb === 'create' && !this.sets.has(name)) this.sets.set(name, new Set());
    if (verb === 'flush') this.sets.get(name)?.clear();
    if (verb === 'add') this.sets.get(name)?.add(element);
    if (verb === 'del') this.sets.get(name)?.delete(element);
    if (verb === 'destroy') this.sets.delete(name);
    if (verb !== 'swap') return;
    const [one, other] = [this.sets.get(name), this.sets.get(element)];
    if (one === undefined || other === undefined) return;
    this.sets.set(name, other).set(element, one);
  }
  #listing(): string {
    const rows = [...this.servers].map(([key, backends]) =>
      [
        `TCP  ${key} rr`,
        ...[...backends].map(([ip, row]) => `  -> ${ip}   Masq    ${row.weight}      ${row.connections}          0`),
      ].join('\n'),
    );
    if (this.marked !== '') rows.push(`FWM  7 rr\n  -> ${this.marked}   Masq    1      0          0`);
    return `${rows.join('\n')}\n`;
  }
  /** Returns the output of the command. */
  #changeServers(line: string): string {
    const [verb, , key = '', , backend = '', , , weight = ''] = line.split(' ');
    const isKnown = this.servers.get(key)?.has(backend) === true;
    if ((verb === '-d' || verb === '-e') && !isKnown) return 'No such destination\n';
    if (verb === '-A') this.servers.set(key, new Map());
    if (verb === '-D') this.servers.delete(key);
    if (verb === '-a') this.servers.get(key)?.set(backend, { weight, connections: 0 });
    if (verb === '-e') this.servers.get(key)!.get(backend)!.weight = weight;
    if (verb === '-d') this.servers.get(key)?.delete(backend);
    return '';
  }
  #changeNft(line: string): void {
    const [verb = '', kind = '', family = '', name = ''] = line.split(' ');
    const table = `${family} ${name}`;
    if (kind !== 'table') this.nft.set(table, [...(this.nft.get(table) ?? []), line]);
    else if (verb === 'delete') this.nft.delete(table);
    else if (!this.nft.has(table)) this.nft.set(table, []);
  }
  #changeAddresses(line: string): string {
    const [, verb, address = ''] = line.split(' ');
    if (line.startsWith('link') && this.addresses !== undefined) return 'File exists\n';
    if (line.startsWith('link')) this.addresses = new Set();
    else if (verb === 'add') this.addresses?.add(address.replace(/\/.*/, ''));
    else this.addresses?.delete(address.replace(/\/.*/, ''));
    return '';
  }
  /** A snapshot of the kernel's state. */
  get picture(): unknown {
    const { servers, marked, addresses, tables, sets, nft } = this;
    return {
      servers: [...servers].map(([key, backends]) => [
        key,
        ...[...backends].map(([ip, { weight }]) => `${ip} ${weight}`),
      ]),
      marked,
      addresses: [...(addresses ?? [])],
      rules: tables.text().split('\n').sort(),
      sets: [...sets].map(([name, elements]) => [name, ...elements]),
      nft: [...nft],
    };
  }
  take(): readonly string[] {
    const reported = this.told;
    this.told = [];
    return reported;
  }
}
