import { spawn, type ChildProcess } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { systemExchange } from '../../../pkg/addons/dns/server/exchange.ts';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { encode } from 'dns-packet';
import { freePort } from '../../../pkg/base/testing/free-ports.ts';
import { endWithParent } from '../../support/control-plane/end-with-parent.ts';
import { cpuSecondsOf, residentMb } from '../../support/process-usage.ts';

export const zone = 'cluster.local';
const startMaxMs = 30_000;

/** Returns whether the name has an address. */
export async function lookUp(port: number, name: string): Promise<boolean> {
  const message = encode({
    type: 'query',
    id: 1 + Math.floor(Math.random() * 65_000),
    questions: [{ name, type: 'A' }],
  });
  const answer = await systemExchange(new SystemClock())({ address: '127.0.0.1', port }, message, 'udp', {
    timeoutMs: 1000,
    signal: new AbortController().signal,
  }).catch(() => undefined);
  return answer !== undefined && answer.readUInt16BE(6) > 0;
}

/** A DNS server in its own process, on loopback. */
export class ServerUnderTest {
  readonly name: string;
  readonly port: number;
  readonly #child: ChildProcess;
  private constructor(name: string, port: number, child: ChildProcess) {
    this.name = name;
    this.port = port;
    this.#child = child;
  }

  static async #start(
    name: string,
    port: number,
    probe: string,
    program: string,
    args: readonly string[],
  ): Promise<ServerUnderTest> {
    const child = endWithParent(
      spawn(program, args, {
        stdio: ['ignore', 'ignore', 'pipe'],
        env: { ...process.env, MALLOC_ARENA_MAX: '1' },
      }),
    );
    let stderr = '';
    child.stderr.on('data', (chunk: Buffer) => {
      stderr = (stderr + chunk.toString()).slice(-2000);
    });
    const server = new ServerUnderTest(name, port, child);
    const endMs = performance.now() + startMaxMs;
    while (!(await lookUp(port, probe))) {
      if (performance.now() > endMs || child.exitCode !== null) throw new Error(`${name} did not start: ${stderr}`);
      await new Promise((resolve) => {
        setTimeout(resolve, 50);
      });
    }
    return server;
  }

  /** Starts our server with the same flags as in its image. */
  static async ours(directory: string, apiUrl: string, probe: string): Promise<ServerUnderTest> {
    const port = await freePort();
    const kubeconfig = path.join(directory, 'kubeconfig');
    writeFileSync(
      kubeconfig,
      JSON.stringify({
        'current-context': 'x',
        clusters: [{ name: 'x', cluster: { server: apiUrl } }],
        users: [],
        contexts: [{ name: 'x', context: { cluster: 'x', user: 'x' } }],
      }),
    );
    const corefile = path.join(directory, 'Corefile');
    writeFileSync(
      corefile,
      `.:${port} {\n bind 127.0.0.1\n errors\n kubernetes ${zone} in-addr.arpa ip6.arpa {\n  kubeconfig ${kubeconfig}\n  pods insecure\n  ttl 30\n }\n cache 30\n loadbalance\n}\n`,
    );
    return this.#start('cluster-dns', port, probe, process.execPath, [
      '--max-semi-space-size=1',
      '--heap-growing-percent=0',
      '--max-old-space-size=512',
      'dist/coxswain.cjs',
      'cluster-dns',
      '-conf',
      corefile,
    ]);
  }

  /** Starts NLnet Labs' authoritative server with a single process and a zone file. */
  static async nsd(
    directory: string,
    program: string,
    addresses: ReadonlyMap<string, string>,
    probe: string,
  ): Promise<ServerUnderTest> {
    const port = await freePort();
    const home = path.join(directory, 'nsd');
    mkdirSync(home);
    const records = [...addresses].map(([name, address]) => `${name}. 30 IN A ${address}`);
    writeFileSync(
      path.join(home, 'zone'),
      [
        `${zone}. 30 IN SOA ns.${zone}. host.${zone}. 1 7200 1800 86400 30`,
        `${zone}. 30 IN NS ns.${zone}.`,
        `ns.${zone}. 30 IN A 127.0.0.1`,
        ...records,
        '',
      ].join('\n'),
    );
    const config = [
      'server:',
      ` ip-address: 127.0.0.1@${port}`,
      ' server-count: 1',
      ' username: ""',
      ' database: ""',
      ` zonesdir: "${home}"`,
      ` pidfile: "${home}/pid"`,
      ` xfrdfile: "${home}/xfrd"`,
      ` zonelistfile: "${home}/list"`,
      ` xfrdir: "${home}"`,
      'remote-control:',
      ' control-enable: no',
      'zone:',
      ` name: ${zone}`,
      ' zonefile: zone',
      '',
    ];
    writeFileSync(path.join(home, 'nsd.conf'), config.join('\n'));
    return this.#start('nsd', port, probe, program, ['-d', '-c', path.join(home, 'nsd.conf')]);
  }

  /** Returns the process and its children: nsd answers queries in a child. */
  #pids(): readonly number[] {
    const children = (pid: number): readonly number[] =>
      readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8')
        .split(' ')
        .filter((text) => text !== '')
        .map(Number);
    const all = [this.#child.pid ?? 0];
    for (const pid of all) all.push(...children(pid));
    return all;
  }

  cpuMs(): number {
    return this.#pids().reduce((sum, pid) => sum + cpuSecondsOf(pid).own * 1000, 0);
  }

  residentMb(): number {
    return residentMb(this.#child.pid ?? 0);
  }

  async stop(): Promise<void> {
    if (this.#child.exitCode !== null) return;
    const gone = new Promise((resolve) => {
      this.#child.once('exit', resolve);
    });
    this.#child.kill('SIGTERM');
    await gone;
  }
}
