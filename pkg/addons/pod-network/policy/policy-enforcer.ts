import { parseCidr } from '../../../api/addresses.ts';
import { errorMessage } from '../../../base/errors.ts';
import { jsonText } from '../../../base/json-text.ts';
import { type Runnable, runServices } from '../../../base/lifecycle.ts';
import { linkSignal, type LinkedSignal } from '../../../base/signals.ts';
import { WorkQueue } from '../../../base/workqueue.ts';
import type { ApiClient, ClientDependencies } from '../../../client/api-client.ts';
import { Informer, type InformerEvent } from '../../../client/informer.ts';
import { namespaces, networkPolicies, pods } from '../../../client/resources.ts';
import type { Namespace, Node, Pod } from '../../../generated/types/core-v1.ts';
import type { NetworkPolicy } from '../../../generated/types/networking-v1.ts';
import type { CommandRunner } from '../../../iptables/iptables.ts';
import { emptied, emptyTable, runNft, tableChanges, type NftTable } from '../../../iptables/nft-table.ts';
import { podRanges } from '../routes.ts';
import type { Attachments } from './cni-results.ts';
import { knownPods } from './known-pods.ts';
import { planPolicies } from './policy-plan.ts';
import { policyPod, slimPod, type PolicyPod } from './policy-pod.ts';
import { policyTable, renderPolicies } from './render.ts';

export interface PolicyEnforcerDependencies extends ClientDependencies {
  readonly client: ApiClient;
  readonly nodes: Informer<Node>;
  /** Creates the source of pod addresses, which runs only while policies exist. */
  readonly attachments: () => Attachments;
  readonly run: CommandRunner;
}

export interface Enforcement {
  /** Whether the kernel has rules for policies. Undefined until they are first written, or known to be unnecessary. */
  readonly hasRules: boolean | undefined;
  onChange(listener: () => void): void;
}

const resyncMs = 30_000;
const stopped = 'no network policies';

/** The informers that run while there are policies. */
interface Watched {
  readonly pods: Informer<Pod>;
  readonly namespaces: Informer<Namespace>;
  readonly attachments: Attachments;
  readonly link: LinkedSignal;
  readonly ended: Promise<void>;
}

/**
 * Keeps the kernel rules for this node's pods in sync with the cluster's NetworkPolicies. While no policy exists, there
 * are no rules, and neither pods nor namespaces are watched.
 */
export class PolicyEnforcer implements Runnable, Enforcement {
  readonly name = 'network policies';
  readonly #nodeName: string;
  readonly #deps: PolicyEnforcerDependencies;
  readonly #policies: Informer<NetworkPolicy>;
  readonly #queue: WorkQueue;
  readonly #views = new WeakMap<Pod, PolicyPod>();
  /** Undefined while no policy exists: then nothing is watched and no rules are written. */
  #watched: Watched | undefined;
  /** Undefined if the kernel state is unknown, in which case the next transaction starts with an empty table. */
  #applied: NftTable | undefined;
  #checkedMs = 0;
  #hasRules: boolean | undefined;
  readonly #listeners: (() => void)[] = [];
  /** The error of the last sync, or undefined if it succeeded or none was needed. */
  #lastError: string | undefined;
  constructor(nodeName: string, deps: PolicyEnforcerDependencies) {
    this.#nodeName = nodeName;
    this.#deps = deps;
    this.#policies = new Informer(deps.client, networkPolicies, {}, deps);
    this.#queue = new WorkQueue({ name: 'network-policies', clock: deps.clock, logger: deps.logger, workers: 1 });
  }

  /** The error of the last sync, undefined if it succeeded. */
  get problem(): string | undefined {
    return this.#lastError;
  }

  get hasRules(): boolean | undefined {
    return this.#hasRules;
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  #report(hasRules: boolean): void {
    if (hasRules === this.#hasRules) return;
    this.#hasRules = hasRules;
    for (const listener of this.#listeners) listener();
  }

  async run(signal: AbortSignal): Promise<void> {
    await runServices([this.#policies, { name: 'policy rules', run: (stop) => this.#follow(stop) }], signal);
  }

  async #follow(signal: AbortSignal): Promise<void> {
    const again = (): void => this.#queue.add('sync');
    this.#policies.onChange(({ object, previous }) => {
      if (previous === undefined || jsonText(previous.spec) !== jsonText(object.spec)) again();
    });
    this.#deps.nodes.onChange(({ object, previous }) => {
      if (object.metadata.name !== this.#nodeName) return;
      if (previous === undefined || podRanges(previous).join() !== podRanges(object).join()) again();
    });
    again();
    await this.#queue.run(async () => {
      try {
        await this.#sync(signal);
        this.#lastError = undefined;
      } catch (err) {
        this.#lastError = errorMessage(err);
        throw err;
      }
      return this.#watched === undefined ? {} : { requeueAfterMs: resyncMs };
    }, signal);
    await this.#stopWatching();
  }

  async #sync(signal: AbortSignal): Promise<void> {
    await this.#policies.waitForSync({ signal });
    await this.#deps.nodes.waitForSync({ signal });
    if (this.#policies.size === 0) {
      this.#report(false);
      await this.#stopWatching();
      await this.#removeTable();
      return;
    }
    if (this.#watched === undefined) await this.#filterBridge();
    const watched = (this.#watched ??= this.#watch(signal));
    await Promise.all([watched.pods.waitForSync(watched.link), watched.namespaces.waitForSync(watched.link)]);
    await this.#write(watched);
  }

  /** Enables bridge filtering, so that the rules also apply to packets between two pods on this node. */
  async #filterBridge(): Promise<void> {
    const settings = ['iptables', 'ip6tables'].map((name) => `net.bridge.bridge-nf-call-${name}=1`);
    const { code, stderr } = await this.#deps.run('sysctl', ['-w', ...settings], '');
    if (code !== 0)
      this.#deps.logger.warn(
        { cause: stderr.trim() },
        'policies may not be enforced between pods on this node; load br_netfilter',
      );
  }

  #watch(signal: AbortSignal): Watched {
    const { client, logger, attachments: makeAttachments } = this.#deps;
    const link = linkSignal(signal);
    const attachments = makeAttachments();
    const podInformer = new Informer(client, pods, { transform: slimPod }, this.#deps);
    const namespaceInformer = new Informer(client, namespaces, {}, this.#deps);
    const again = (): void => this.#queue.add('sync');
    podInformer.onChange((event) => {
      if (this.#isRelevant(event)) again();
    });
    namespaceInformer.onChange(({ kind, object, previous }) => {
      if (kind !== 'updated' || jsonText(previous.metadata.labels) !== jsonText(object.metadata.labels)) again();
    });
    attachments.onChange(again);
    const ended = runServices([podInformer, namespaceInformer, attachments], link.signal).catch((err: unknown) => {
      logger.warn({ cause: errorMessage(err) }, 'pod watch stopped; retrying');
      this.#watched = undefined;
      this.#queue.addAfter('sync', 1_000);
    });
    logger.info({ policies: this.#policies.size }, 'enforcing network policies');
    return { pods: podInformer, namespaces: namespaceInformer, attachments, link, ended };
  }

  async #stopWatching(): Promise<void> {
    const watched = this.#watched;
    this.#watched = undefined;
    watched?.link.abort(new Error(stopped));
    watched?.link.unlink();
    await watched?.ended;
  }

  #view(pod: Pod): PolicyPod | undefined {
    const view = this.#views.get(pod) ?? policyPod(pod);
    if (view !== undefined) this.#views.set(pod, view);
    return view;
  }

  /** Whether a field that affects policies has changed. Most updates change only other status fields. */
  #isRelevant({ kind, object, previous }: InformerEvent<Pod>): boolean {
    return kind !== 'updated' || jsonText(this.#view(object)) !== jsonText(this.#view(previous));
  }

  async #write(watched: Watched): Promise<void> {
    const { nodes, run, logger } = this.#deps;
    const self = nodes.get(this.#nodeName);
    const ranges = self === undefined ? [] : podRanges(self);
    if (ranges.length === 0) return;
    await this.#checkTable();
    const views = watched.pods.list().flatMap((pod) => this.#view(pod) ?? []);
    const plan = planPolicies({
      policies: this.#policies.list(),
      pods: knownPods(views, watched.attachments.list(), this.#nodeName),
      namespaces: new Map(watched.namespaces.list().map(({ metadata }) => [metadata.name, metadata.labels ?? {}])),
      nodeName: this.#nodeName,
    });
    const wanted = renderPolicies({
      plan,
      podRanges: ranges.map((cidr) => ({ cidr, family: parseCidr(cidr)?.family ?? 'IPv4' })),
    });
    const changes = tableChanges(policyTable, this.#applied ?? emptyTable, wanted);
    const start = this.#applied === undefined ? emptied(policyTable) : '';
    // After a failure the table's state is unknown.
    this.#applied = undefined;
    if (start + changes !== '') await runNft(run, start + changes);
    this.#applied = wanted;
    this.#report(true);
    if (changes !== '') logger.debug({ policies: plan.policies.size, pods: plan.pods.size }, 'wrote policy rules');
  }

  /** Another process may have flushed all rules, for example on a restart of the nftables service. */
  async #checkTable(): Promise<void> {
    const nowMs = this.#deps.clock.monotonicMs();
    if (this.#applied === undefined || nowMs < this.#checkedMs + resyncMs) return;
    this.#checkedMs = nowMs;
    if (!(await this.#exists())) this.#applied = undefined;
  }

  async #exists(): Promise<boolean> {
    return (await this.#deps.run('nft', ['-t', 'list', 'table', ...policyTable.split(' ')], '')).code === 0;
  }

  async #removeTable(): Promise<void> {
    if (!(await this.#exists())) return;
    await runNft(this.#deps.run, `delete table ${policyTable}\n`);
    this.#applied = undefined;
    this.#deps.logger.info({}, 'removed the rules of earlier network policies');
  }
}
