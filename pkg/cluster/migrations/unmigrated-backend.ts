import { SystemClock } from '../../base/clock.ts';
import { notRunningError } from '../model/contracts/cluster-error.ts';
import { binFiles, sandboxFiles } from '../model/state/layout.ts';
import { updateTunnel } from '../network/tunnel/tunnel.ts';
import { sandboxPathsOf, sandboxPid } from '../host/sandbox-process.ts';
import { dockerCriSocket } from '../images/node-images/node-runtime.ts';
import type { BackendContext, ClusterBackend, ClusterStatus } from '../drivers/backend.ts';
import { NamespacesBackend } from '../drivers/namespaces/backend/namespaces-backend.ts';
import { NamespaceNode } from '../drivers/namespaces/namespace-node.ts';
import { installScripts } from '../drivers/namespaces/node-programs.ts';
import { quickObjects } from '../modes/quick/quick-mode.ts';
import { shutDown, type ShutdownResult } from '../modes/shutdown/shut-down.ts';
import { DockerBackend } from '../drivers/docker/docker-backend.ts';
import { formerSandbox, haltFormerSandbox, type SandboxLocation } from './0001-rename-sandbox.ts';
import { NodeContainersBackend } from './node-containers/node-containers-backend.ts';

/** Lists and stops the nodes of release 2.5.0 or older, whose files have other names. No other command gets to them. */
class UnmigratedBackend extends NamespacesBackend {
  readonly #context: BackendContext;
  readonly #location: SandboxLocation;
  constructor(context: BackendContext, location: SandboxLocation) {
    super(context);
    this.#context = context;
    this.#location = location;
  }

  get #hasSandbox(): boolean {
    return sandboxPid(this.#location.root) !== undefined;
  }

  #nodes(): readonly NamespaceNode[] {
    if (!this.#hasSandbox) return [];
    const { root, nodeList } = this.#location;
    const paths = { ...sandboxPathsOf(this.#context.stateDirectory), root };
    const socket = sandboxFiles.runtime.read(root) === 'docker' ? { criSocket: dockerCriSocket } : {};
    const refuseBoot = (): Promise<never> => Promise.reject(notRunningError());
    return (nodeList.read(root) ?? []).map((spec) => new NamespaceNode({ ...spec, ...socket }, paths, refuseBoot));
  }

  override async status(): Promise<ClusterStatus> {
    const { root, nodeList } = this.#location;
    const nodes = this.#nodes();
    const state = nodes.some(({ isUp }) => isUp) ? 'running' : nodeList.existsIn(root) ? 'stopped' : 'none';
    return { state, nodes, holdsApiPort: this.#hasSandbox };
  }

  override async stop(force: boolean): Promise<ShutdownResult> {
    const { stateDirectory, spec, host } = this.#context;
    const paths = sandboxPathsOf(stateDirectory);
    // A command on a node needs these. Release 2.1.0 and older used those of the installation.
    const lacksScripts = this.#hasSandbox && !binFiles.scripts.existsIn(paths.bin);
    if (lacksScripts && !force) await installScripts(paths, host.deployDirectory);

    const driver = { nodes: () => this.#nodes(), halt: () => haltFormerSandbox(this.#location.root) };
    const mode = spec.quick ? { objectsInMemory: quickObjects(driver) } : {};
    const result = await shutDown({ ...host, stateDirectory, driver, mode, clock: new SystemClock() }, host, force);
    await updateTunnel(stateDirectory);
    return result;
  }
}

/** Returns a back end that finds the nodes of any release. That is the driver's own, unless they need another. */
export async function backendOfAnyRelease(context: BackendContext): Promise<ClusterBackend> {
  const location = context.spec.driver === 'namespaces' ? formerSandbox(context.stateDirectory) : undefined;
  if (location !== undefined) return new UnmigratedBackend(context, location);
  const backend = await context.host.backendOf(context);
  const hasNodeContainers = backend instanceof DockerBackend && backend.objects.nodeRows.length > 0;
  return hasNodeContainers ? new NodeContainersBackend(context, backend.objects) : backend;
}
