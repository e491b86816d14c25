import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { CommandOptions, CommandResult } from '../../../pkg/cluster/model/contracts/node.ts';
import { mustRun, runCommand } from '../../../pkg/cluster/host/run-command.ts';
import { mockNames } from './mock-registries.ts';

const repository = path.resolve(import.meta.dirname, '../../..');
const coxswain = [process.execPath, path.join(repository, 'dist/coxswain/start.cjs')];

/** The registries' address, from a range for documentation. */
export const mockAddress = '203.0.113.10';
/** More addresses of the namespace, which no pod may reach: a metadata service, a Service and a pod. */
export const forbiddenAddresses = ['169.254.169.254', '10.96.7.7', '172.16.77.7'] as const;

const setUp = `set -e; directory=$0 addresses=$1; shift
ip link set lo up
for address in $addresses; do ip address add $address/32 dev lo; done
mount --bind "$directory/hosts" /etc/hosts; mount --bind "$directory/resolv.conf" /etc/resolv.conf
exec "$@"`;

export interface PodRequest {
  readonly image: string;
  readonly imagePullPolicy?: 'Always' | 'IfNotPresent' | 'Never';
  readonly secret?: string;
  readonly serviceAccountName?: string;
  readonly nodeName?: string;
  readonly hostNetwork?: boolean;
  /** Its output is the result. The default prints /id. */
  readonly script?: string;
}

interface PodRow {
  readonly metadata: { readonly name: string };
  readonly status: {
    readonly containerStatuses?: readonly {
      readonly state: Partial<Record<'terminated' | 'waiting', { readonly message?: string }>>;
    }[];
  };
}

/**
 * A developer's host in a network namespace that has only a loopback interface. Mocks of the public registries, a proxy,
 * a resolver and a web server run in it, and so does every command of the test.
 */
export class MockHost {
  readonly directory = mkdtempSync(path.join(tmpdir(), 'mock-host-'));
  readonly caFile = path.join(this.directory, 'cert.pem');
  #holder: ChildProcess | undefined;
  #pods = 0;

  async start(): Promise<void> {
    const { directory } = this;
    await mustRun(coxswain[0] ?? '', [
      ...coxswain.slice(1),
      'internal',
      'build-images',
      `--state-dir=${repository}/.coxswain`,
    ]);
    const hosts = `127.0.0.1 localhost loopback.test\n${mockAddress} ${mockNames.join(' ')}\n`;
    writeFileSync(path.join(directory, 'hosts'), hosts);
    writeFileSync(path.join(directory, 'resolv.conf'), 'nameserver 127.0.0.53\n');
    writeFileSync(path.join(directory, 'requests.log'), '');
    for (const name of ['home/.docker', 'bin']) mkdirSync(path.join(directory, name), { recursive: true });
    const names = [...mockNames, 'behind-proxy.test'].map((name) => `DNS:${name}`).join(',');
    await mustRun('openssl', [
      ...['req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-subj', '/CN=mocks'],
      ...['-keyout', path.join(directory, 'key.pem'), '-out', this.caFile, '-addext', `subjectAltName=${names}`],
    ]);
    const layout = path.join(repository, '.coxswain/cache/layout');
    const mocks = [process.execPath, path.join(import.meta.dirname, 'mock-internet.ts')];
    const addresses = [mockAddress, ...forbiddenAddresses].join(' ');
    const args = ['--net', '--mount', '--', 'sh', '-c', setUp, directory, addresses, ...mocks, layout, directory];
    const holder = spawn('unshare', [...args, mockAddress], { cwd: repository, stdio: ['pipe', 'pipe', 'inherit'] });
    this.#holder = holder;
    await Promise.race([once(holder.stdout, 'data'), once(holder, 'exit')]);
    if (holder.exitCode !== null) throw new Error('the mocks did not start');
  }

  async stop(): Promise<void> {
    if (this.#holder?.exitCode === null) await this.coxswain(['delete', '--all']).finally(() => this.#holder?.kill());
    rmSync(this.directory, { recursive: true, force: true });
  }

  /** Runs a command on this host, as a user whose home and cache are in `directory`. */
  run(command: readonly string[], options: CommandOptions = {}): Promise<CommandResult> {
    const inherited = Object.keys(process.env).filter((name) =>
      /_proxy$|^(SSL_CERT|NODE_EXTRA|SUDO|DOCKER)_/i.test(name),
    );
    const home = path.join(this.directory, 'home');
    const env = {
      ...Object.fromEntries(inherited.map((name) => [name, undefined])),
      ...{ HOME: home, XDG_STATE_HOME: `${home}/state`, XDG_CACHE_HOME: `${home}/cache`, COXSWAIN_OFFLINE: undefined },
      PATH: `${this.directory}/bin:${process.env['PATH']}`,
      ...options.env,
    };
    const namespaces = ['-t', String(this.#holder?.pid), '--net', '--mount', `--wd=${this.directory}`];
    return runCommand('nsenter', [...namespaces, '--', ...command], { ...options, env });
  }

  /** Returns the output of a `coxswain` command. Throws with its errors when it fails. */
  async coxswain(args: readonly string[], options?: CommandOptions): Promise<string> {
    const { code, stdout, stderr } = await this.run([...coxswain, ...args], options);
    if (code !== 0) throw new Error(`coxswain ${args.join(' ')} exited with ${code}: ${stdout}${stderr}`);
    return stdout;
  }

  /** Creates a cluster from the repository's built-in images. It becomes the current context. */
  async create(name: string, flags: readonly string[], env: CommandOptions['env'] = {}): Promise<string> {
    const state = path.join(this.directory, 'home/state/coxswain/clusters', name);
    mkdirSync(state, { recursive: true });
    await mustRun('cp', ['-al', path.join(repository, '.coxswain/cache'), state]);
    return this.coxswain(['create', name, '--driver=namespaces', ...flags], { env });
  }

  kubectl(args: readonly string[], input?: string): Promise<string> {
    return this.coxswain(['kubectl', ...args], input === undefined ? {} : { input });
  }

  /** Returns the lines that the mocks have logged since the last call. */
  takeRequests(): readonly string[] {
    const file = path.join(this.directory, 'requests.log');
    const lines = readFileSync(file, 'utf8').split('\n').filter(Boolean);
    writeFileSync(file, '');
    return lines;
  }

  /** Runs pods at the same time. Returns each one's output, or "FAILS: " and the reason why it does not start. */
  async runPods(requests: readonly (PodRequest | string)[]): Promise<readonly string[]> {
    const pods = requests.map((request) => {
      const {
        image,
        imagePullPolicy = 'Always',
        secret,
        script,
        ...more
      } = typeof request === 'string' ? ({ image: request } as PodRequest) : request;
      const command = ['sh', '-c', `(${script ?? 'cat /id 2> /dev/null || printf built-in'}) > /dev/termination-log`];
      const containers = [{ name: 'c', image, imagePullPolicy, command }];
      const imagePullSecrets = secret === undefined ? [] : [{ name: secret }];
      const spec = { restartPolicy: 'Never', imagePullSecrets, containers, ...more };
      return { apiVersion: 'v1', kind: 'Pod', metadata: { name: `p${++this.#pods}` }, spec };
    });
    await this.kubectl(['create', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items: pods }));
    const results = new Map<string, string>();
    while (results.size < pods.length) {
      await delay(1000);
      const { items } = JSON.parse(await this.kubectl(['get', 'pods', '-o', 'json'])) as { items: readonly PodRow[] };
      for (const { metadata, status } of items.filter((pod) =>
        pods.some((own) => own.metadata.name === pod.metadata.name),
      )) {
        const { terminated, waiting } = status.containerStatuses?.[0]?.state ?? {};
        if (terminated !== undefined) results.set(metadata.name, (terminated.message ?? '').trim());
        else if (waiting?.message !== undefined) results.set(metadata.name, `FAILS: ${waiting.message}`);
      }
    }
    await this.kubectl(['delete', 'pods', '--all', '--force']);
    return pods.map(({ metadata }) => results.get(metadata.name) ?? '');
  }

  /** Returns the type and the message of the events with a reason. */
  async events(reason: string): Promise<readonly string[]> {
    const output = await this.kubectl(['get', 'events', `--field-selector=reason=${reason}`, '-o', 'json']);
    const { items } = JSON.parse(output) as { items: readonly { type: string; message: string }[] };
    return items.map(({ type, message }) => `${type}: ${message}`);
  }
}
