import { createHash } from 'node:crypto';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import path from 'node:path';
import { readYaml } from '../../api/yaml/read-yaml.ts';
import { type Clock, SystemClock, type Timer } from '../../base/clock.ts';
import type { JsonObject } from '../../base/json.ts';
import { memoryDirectory } from '../../base/testing/memory-directory.ts';
import { SeededRandom } from '../../base/random.ts';
import { elsewhere, type FaultyRun, never } from '../../base/testing/faulty-run.ts';
import { ApiClient } from '../../client/api-client.ts';
import { namespaces, nodes, pods } from '../../client/resources.ts';
import { FakeApiServer } from '../../client/testing/fake-api-server.ts';
import { kindRow } from '../../client/testing/kind-row.ts';
import { FaultyTransport } from '../../client/testing/faulty-transport.ts';
import { MemoryTransport } from '../../client/testing/memory-transport.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { kinds } from '../../generated/schema.ts';
import { snapshotClassResource } from '../cluster/preserve-changes.ts';
import { Patches } from '../node/patches.ts';
import type { EtcdClusterMember, EtcdMembership } from '../connections/etcd-members.ts';
import { NodeFiles } from '../node/files.ts';
import type { Host } from '../node/host.ts';
import type { ShellResult } from '../../base/shell/persistent-shell.ts';
import type { RunContext } from '../node/run-context.ts';
import { parseKubeletFlags } from '../kubelet/start-kubelet.ts';
import { kubeadmPaths } from '../config/constants.ts';
import { fakeHost, startMs } from './fixture.ts';

const snapshotClasses = kindRow(snapshotClassResource);

/** The wall clock is frozen, so that repeated runs give the same output. Polling delays are shortened. */
class FastClock implements Clock {
  readonly #system = new SystemClock();
  readonly #timers = new Set<Timer>();
  #ended = false;
  nowMs(): number {
    return startMs;
  }
  monotonicMs(): number {
    return this.#system.monotonicMs();
  }
  after(delayMs: number, callback: () => void): Timer {
    if (this.#ended) return { cancel: () => undefined };
    const timer = this.#system.after(delayMs < 1000 ? delayMs / 50 : delayMs, () => {
      this.#timers.delete(timer);
      callback();
    });
    this.#timers.add(timer);
    return {
      cancel: () => {
        timer.cancel();
        this.#timers.delete(timer);
      },
    };
  }
  /** Stops the timers of a killed run. */
  end(): void {
    this.#ended = true;
    for (const timer of this.#timers) timer.cancel();
  }
}

/**
 * A simulated node with a kubelet, containers and an API server. Its kubeadm can be killed at any write to the disk or
 * the server. `from` is another node whose state is copied.
 */
export class SimulatedNode {
  readonly folder = mkdtempSync(path.join(memoryDirectory, 'kubeadm-machine-'));
  readonly server: FakeApiServer;
  readonly clock = new FastClock();
  readonly lines: string[] = [];
  /** A member without a name has not started yet. */
  etcdMembers: readonly EtcdClusterMember[] = [];
  /** The names of pod containers. */
  readonly containers = new Set<string>();
  constructor(from?: SimulatedNode) {
    this.server = new FakeApiServer({ clock: this.clock, random: new SeededRandom(1) }, [snapshotClasses]);
    this.server.documents.set('/readyz', {});
    if (from === undefined) {
      for (const name of ['kube-system', 'kube-public']) this.server.seed(namespaces, { metadata: { name } });
      return;
    }
    cpSync(from.folder, this.folder, { recursive: true });
    this.etcdMembers = from.etcdMembers;
    for (const name of from.containers) this.containers.add(name);
    for (const { group, version, plural } of rows)
      for (const [key, object] of from.server.store.collection(group, version, plural).objects)
        this.server.store.collection(group, version, plural).objects.set(key, object);
  }

  get files(): NodeFiles {
    return new NodeFiles(this.folder);
  }

  end(): void {
    this.clock.end();
    rmSync(this.folder, { recursive: true, force: true });
  }

  /** Returns the context for one run of kubeadm. */
  context(faultyRun: FaultyRun): RunContext {
    const onProgress = (line: string): void => void this.lines.push(line);
    return {
      files: this.files,
      host: this.#host(faultyRun),
      clock: this.clock,
      random: new SeededRandom(1),
      printLine: onProgress,
      warn: onProgress,
      dryRun: false,
      patches: new Patches(),
      connectEtcd: () => this.#etcd(faultyRun),
      connect: (config, clock) => {
        const memory = new MemoryTransport(this.server);
        const transport = new FaultyTransport(
          {
            send: (request) => {
              elsewhere(() => this.runKubelet());
              return memory.send(request);
            },
            close: () => memory.close(),
          },
          faultyRun,
        );
        return new ApiClient(config, transport, { token: () => undefined }, { clock });
      },
    };
  }

  #etcd(faultyRun: FaultyRun): EtcdMembership {
    const read = <T>(reply: () => T): Promise<T> =>
      faultyRun.read() ? Promise.resolve(reply()) : Promise.reject(new Error('the connection was lost'));
    const write = (change: () => readonly EtcdClusterMember[]): Promise<void> => {
      if (!faultyRun.write()) return never;
      this.etcdMembers = change();
      return Promise.resolve();
    };
    return {
      list: () =>
        read(() => {
          elsewhere(() => this.runKubelet());
          return this.etcdMembers;
        }),
      addLearner: (url) =>
        write(() => [
          ...this.etcdMembers,
          { id: `${this.etcdMembers.length + 1}`, name: '', peerURLs: [url], clientURLs: [], isLearner: true },
        ]),
      promote: (id) =>
        write(() => this.etcdMembers.map((member) => (member.id === id ? { ...member, isLearner: false } : member))),
      remove: (id) => write(() => this.etcdMembers.filter((member) => member.id !== id)),
    };
  }

  #host(faultyRun: FaultyRun): Host {
    return fakeHost({
      processes: () => {
        elsewhere(() => this.runKubelet());
        const flags = this.#textOf(kubeadmPaths.kubeletFlags);
        if (flags === undefined || this.#textOf(kubeadmPaths.kubeletConfig) === undefined) return [];
        return [{ pid: '7', words: [`--config=${kubeadmPaths.kubeletConfig}`, ...parseKubeletFlags(flags)] }];
      },
      run: (program, args) => this.#run(faultyRun, program, args),
    });
  }

  async #run(faultyRun: FaultyRun, program: string, args: readonly string[]): Promise<ShellResult> {
    const words = args.join(' ');
    const isRead = program === 'findmnt' || words.includes(' list');
    if (isRead && !faultyRun.read()) return { code: 1, stdout: '', stderr: `${program}: input/output error` };
    if (!isRead && !faultyRun.write()) return never;
    if (program === 'findmnt') return { code: 0, stdout: '/\n', stderr: '' };
    if (words.includes('containers list')) return { code: 0, stdout: [...this.containers].join('\n'), stderr: '' };
    if (words.includes('containers delete')) this.containers.delete(args.at(-1) ?? '');
    return { code: 0, stdout: '', stderr: '' };
  }

  #textOf(file: string): string | undefined {
    return this.files.exists(file) ? this.files.readBytes(file).toString() : undefined;
  }

  /** Simulates the kubelet: gets its certificate, registers the node and creates mirror pods. */
  runKubelet(): void {
    const name = /--hostname-override=([^\s"]+)/.exec(this.#textOf(kubeadmPaths.kubeletFlags) ?? '')?.[1];
    if (name === undefined) return;
    const bootstrap = this.#textOf(kubeadmPaths.bootstrapKubeletConf);
    if (bootstrap !== undefined && !this.files.exists(kubeadmPaths.kubeletConf))
      cpSync(this.files.resolve(kubeadmPaths.bootstrapKubeletConf), this.files.resolve(kubeadmPaths.kubeletConf));
    if (this.server.get(nodes, name) === undefined)
      this.server.seed(nodes, {
        metadata: { name, labels: { 'kubernetes.io/hostname': name } },
        status: { conditions: [{ type: 'Ready', status: 'True' }] },
      });
    for (const component of ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler']) {
      const text = this.#textOf(`${kubeadmPaths.manifests}/${component}.yaml`);
      if (text !== undefined) this.#show(component, text, name);
      if (text !== undefined && component === 'etcd') this.#startEtcd(text);
    }
  }

  /** Starts an added member under the name in its manifest. */
  #startEtcd(manifest: string): void {
    const url = /--listen-peer-urls=(\S+)/.exec(manifest)?.[1] ?? '';
    const name = /--name=(\S+)/.exec(manifest)?.[1] ?? '';
    this.etcdMembers = this.etcdMembers.map((member) =>
      member.name === '' && member.peerURLs.includes(url) ? { ...member, name, clientURLs: [url] } : member,
    );
  }

  #show(component: string, manifest: string, nodeName: string): void {
    const key = `kube-system/${component}-${nodeName}`;
    const hash = createHash('sha256').update(manifest).digest('hex').slice(0, 32);
    const shown = this.server.get(pods, key);
    if (shown?.metadata.annotations?.['kubernetes.io/config.hash'] === hash) return;
    const { metadata, spec } = readYaml(manifest) as Pod;
    if (shown !== undefined) this.server.remove(pods, key);
    this.server.seed(pods, {
      metadata: {
        ...metadata,
        name: `${component}-${nodeName}`,
        namespace: 'kube-system',
        annotations: { ...metadata.annotations, 'kubernetes.io/config.hash': hash },
      },
      spec: { ...spec, nodeName },
      status: { conditions: [{ type: 'Ready', status: 'True' }] },
    });
  }

  /** Returns all objects in the cluster, without resource versions and timestamps. */
  objects(): Readonly<Record<string, JsonObject>> {
    this.runKubelet();
    const found: Record<string, JsonObject> = {};
    for (const { group, version, plural } of rows)
      for (const [key, { metadata, ...object }] of this.server.store.collection(group, version, plural).objects) {
        const { uid: _, resourceVersion: __, generation: ___, managedFields: ____, ...named } = metadata;
        found[`${plural} ${key}`] = { ...object, metadata: named };
      }
    return found;
  }
}

const rows = [...kinds.filter((row) => row.notServedByDefault !== true), snapshotClasses];
