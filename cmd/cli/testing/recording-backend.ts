// A back end that records each call that would change a cluster, with the cluster's directory.
import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { advice, coxswain } from '../../../pkg/base/advice.ts';
import { requireCheckpointName } from '../../../pkg/cluster/checkpoint/contracts.ts';
import { unknownCheckpointError } from '../../../pkg/cluster/checkpoint/stored/checkpoint-storage.ts';
import type { SimulatedHost } from '../../../pkg/base/testing/simulated-host/simulated-host.ts';
import type { BackendContext, ClusterBackend, StartRequest } from '../../../pkg/cluster/drivers/backend.ts';
import { ClusterError } from '../../../pkg/cluster/model/contracts/cluster-error.ts';
import { type ClusterParts, type ClusterService, localService } from '../../../pkg/cluster/service/cluster-service.ts';
import type { ImageManager } from '../../../pkg/cluster/images/image-manager.ts';
import type { ClusterNode, ForwardedPort } from '../../../pkg/cluster/model/contracts/node.ts';
import type { NodeSpec } from '../../../pkg/cluster/model/contracts/topology.ts';
import { completeSpec, plannedNodes } from '../../../pkg/cluster/model/settings/resolve.ts';
import { stateFiles } from '../../../pkg/cluster/model/state/layout.ts';
import { adminKubeconfigText } from './admin-kubeconfig.ts';

type Note = (call: string, ...args: unknown[]) => Promise<void>;
type PoweredNode = Omit<ClusterNode, 'isUp' | 'isPaused'> & { isUp: boolean; isPaused: boolean };

const digest = `sha256:${'0123456789abcdef'.repeat(4)}`;
const outputs: Readonly<Record<string, string>> = {
  find: '/var/log/kubelet.log\n/var/log/wtmp\n/var/log/pods/web/app/0.log\n/var/log/pods/../../escaped\n',
  ls: 'default.jsonl.gz\nseeded.jsonl.gz\n.seeded.tmp\n',
  curl: '<title>Welcome</title>',
};

function recordingNode({ name, hostname, ip }: NodeSpec, note: Note): PoweredNode {
  const change = (call: string, state: Partial<PoweredNode>): Promise<void> => {
    Object.assign(node, state);
    return note(`${name} ${call}`);
  };
  const node: PoweredNode = {
    name,
    hostname,
    ip,
    isUp: true,
    isPaused: false,
    kubeletLog: '',
    readyTimeoutMs: 120_000,
    async exec(command) {
      await note(`${name} exec ${command.join(' ')}`);
      const [program = ''] = command;
      return { code: program === 'false' ? 1 : 0, stdout: outputs[program] ?? 'output\n', stderr: 'error output\n' };
    },
    shell: (command = []) => note(`${name} shell`, command).then(() => (command[0] === 'false' ? 1 : 0)),
    writeFile: (file) => note(`${name} write ${file}`),
    readFile: () => Promise.reject(Object.assign(new Error('no such file'), { code: 'ENOENT' })),
    powerOff: () => change('powerOff', { isUp: false, isPaused: false }),
    powerOn: () => change('powerOn', { isUp: true }),
    setPaused: (isPaused) => change(`setPaused ${isPaused}`, { isPaused }),
    setLink: (isUp) => note(`${name} setLink`, isUp),
  };
  return node;
}

function imageParts(context: BackendContext, note: Note): Pick<ClusterParts, 'images' | 'builder'> {
  const { host, spec, stateDirectory } = context;
  const loaded = (name: string) => ({ name, digest, replacedOn: name.includes('used') ? ['m-k8s'] : [] });
  const listed = { id: digest, digest, bytes: 3_000_000, source: 'loaded' } as const;
  const images: Pick<ImageManager, 'load' | 'list' | 'tag' | 'prune' | 'remove'> = {
    load: (sources) => note('load', sources).then(() => sources.map(String).map(loaded)),
    list: async () => [
      { ...listed, name: 'app:1', nodes: ['m-k8s', 'w1-k8s'] },
      { ...listed, name: 'app:1', nodes: ['w1-k8s'] },
      { ...listed, name: `app@${digest}`, nodes: [] },
      { ...listed, name: 'pause:1', source: 'built-in', nodes: ['m-k8s', 'w1-k8s'] },
    ],
    tag: (reference, name) => note('tagImage', reference, name).then(() => loaded(name)),
    prune: () => note('pruneImages').then(() => ({ names: ['app:1'], bytes: 3_000_000 })),
    async remove(references, force) {
      await note('removeImages', references, { force });
      return references.map((name) => ({ name, isStillNeeded: name.includes('used') }));
    },
  };
  return {
    images: async () => images as ImageManager,
    builder: {
      async build(request) {
        host.print('STEP 1');
        await note('build', request);
        return { id: digest, loaded: await context.loadBuiltImage('built-layout') };
      },
      open: async () => ({
        socket: `${stateDirectory}/docker.sock`,
        ...(spec.driver === 'namespaces' && { clientDirectory: `${stateDirectory}/cache/builder/bin` }),
      }),
      forgetImages: async () => undefined,
    },
  };
}

function differencesFromDefaults(spec: object): object {
  const defaults = new Map<string, unknown>(Object.entries(completeSpec({})));
  return Object.fromEntries(
    Object.entries(spec).filter(([key, value]) => !isDeepStrictEqual(value, defaults.get(key))),
  );
}

export class RecordingBackends {
  /** The next call of this name fails. "workloads" lets the next start find a pod that is not ready. */
  failing: string | undefined;
  servicePorts: readonly ForwardedPort[] = [];
  readonly #host: SimulatedHost;
  readonly #nodes = new Map<string, readonly PoweredNode[]>();
  readonly #directories = new Map<ClusterBackend | undefined, string>();

  constructor(host: SimulatedHost) {
    this.#host = host;
  }

  #fails(call: string): boolean {
    if (this.failing !== call) return false;
    this.failing = undefined;
    return true;
  }

  #mappedPorts(stateDirectory: string): readonly ForwardedPort[] {
    return (stateFiles.portMappings.read(stateDirectory) ?? []).map((mapping) => ({
      kind: 'Mapping',
      service: mapping.node,
      servicePort: mapping.containerPort,
      protocol: mapping.protocol,
      address: mapping.listenAddress,
      wanted: mapping.hostPort,
      ...(mapping.hostPort >= 1024 && { port: mapping.hostPort }),
    }));
  }

  #requestedPorts(stateDirectory: string): readonly ForwardedPort[] {
    const requests = stateFiles.requestedPorts.read(stateDirectory) ?? [];
    return requests.map((request, index) => ({ ...request, kind: 'ClusterIP', wanted: 0, port: 41_000 + index }));
  }

  async #boot({ stateDirectory, spec }: BackendContext, request: StartRequest, note: Note): Promise<void> {
    const { plan, from, source, force, hasImages } = request;
    const nodes = plannedNodes(spec).map((node) => recordingNode(node, note));
    this.#nodes.set(stateDirectory, nodes);
    await note(plan, {
      ...differencesFromDefaults(spec),
      from,
      source: this.#directories.get(source),
      force,
      hasImages,
    });
    await stateFiles.kubeconfig.write(stateDirectory, adminKubeconfigText(`https://127.0.0.1:${spec.apiPort}`));
  }

  #service(context: BackendContext, note: Note): ClusterService {
    const { spec, host } = context;
    const recordCheckpoint = (operation: string) => async (params: { readonly name: string }) => {
      requireCheckpointName(params.name);
      if (this.#fails('checkpoint-file')) throw unknownCheckpointError(params.name, []);
      await note(operation, params);
    };
    const parts: ClusterParts = {
      ...imageParts(context, note),
      listImageUsers: async () => [],
      withAgents: async () => undefined,
      save: async (file) => {
        await note('save', file);
        const manifest = { nodes: plannedNodes(spec), kubernetesVersion: spec.kubernetesVersion };
        this.#host.files.write(file, JSON.stringify(manifest));
        return { bytes: 3 * 2 ** 20, pausedMs: 40 };
      },
    };
    return {
      ...localService(parts, host.progress),
      checkpoint: recordCheckpoint('checkpoint'),
      rollback: recordCheckpoint('rollback'),
      deleteCheckpoint: recordCheckpoint('deleteCheckpoint'),
    };
  }

  open(context: BackendContext): ClusterBackend {
    const { stateDirectory, spec, versions } = context;
    const label = stateDirectory.includes('/clusters/') ? path.basename(stateDirectory) : stateDirectory;
    const note: Note = async (call, ...args) => {
      this.#host.record([`[${label}]`, call, ...args.map((value) => JSON.stringify(value))].join(' '));
      if (this.#fails(call))
        throw new ClusterError('command-failed', `${call} failed`, advice`run ${coxswain('status')}`);
    };
    const nodes = (): readonly PoweredNode[] => this.#nodes.get(stateDirectory) ?? [];
    const dashboardUrl = spec.driver === 'namespaces' ? 'http://127.0.0.1:40000/dashboard/' : undefined;
    const backend: ClusterBackend = {
      status: async () => {
        if (!this.#nodes.has(stateDirectory)) return { state: 'none', nodes: [] };
        const isRunning = nodes().some(({ isUp }) => isUp);
        return { state: isRunning ? 'running' : 'stopped', nodes: nodes(), holdsApiPort: isRunning, dashboardUrl };
      },
      publishedPorts: () => [
        ...this.#mappedPorts(stateDirectory),
        ...this.servicePorts,
        ...this.#requestedPorts(stateDirectory),
      ],
      check: async ({ from, changes: { kubernetesVersion } }) => {
        if (from !== undefined && kubernetesVersion !== undefined)
          await note('checkSavedCluster', from, kubernetesVersion);
        return this.#fails('check') ? ['a setting is unusable'] : [];
      },
      start: async (request) => {
        await this.#boot(context, request, note);
        if (request.recoversEtcd === true) await note('recoverEtcd');
        return {
          nodes: nodes(),
          actual: {},
          dashboardUrl,
          versions: { ...versions.read(), kubernetesVersion: spec.kubernetesVersion },
          notReady: this.#fails('workloads') ? ['pod default/web (Error)'] : undefined,
        };
      },
      stop: async (force) => {
        await note('stop', { force });
        if (this.#nodes.has(stateDirectory)) this.#nodes.set(stateDirectory, []);
        return { isInterrupted: false, isForced: force };
      },
      delete: async (options) => {
        await note('delete', { driver: spec.driver, ...options });
        this.#nodes.delete(stateDirectory);
      },
      connect: async () => this.#service(context, note),
      async upgrade(version) {
        await versions.write({ upgradingTo: version });
        await note('upgrade', version);
        await versions.write({ kubernetesVersion: version });
      },
    };
    this.#directories.set(backend, label);
    return backend;
  }
}
