import { parseCidr } from '../../../api/addresses.ts';
import { servesNginxClass } from '../../../api/ingress-classes.ts';
import { errorMessage } from '../../../base/errors.ts';
import type { IpFamily } from '../../../base/ip-address.ts';
import { jsonText } from '../../../base/json-text.ts';
import { type Runnable, runServices } from '../../../base/lifecycle.ts';
import { linkSignal, type LinkedSignal } from '../../../base/signals.ts';
import { WorkQueue } from '../../../base/workqueue.ts';
import type { ApiClient, ClientDependencies } from '../../../client/api-client.ts';
import { Informer, type InformerEvent } from '../../../client/informer.ts';
import { ingressClasses, namespaces, networkPolicies, pods } from '../../../client/resources.ts';
import type { Namespace, Node, Pod } from '../../../generated/types/core-v1.ts';
import type { IngressClass, NetworkPolicy } from '../../../generated/types/networking-v1.ts';
import type { CommandRunner, Iptables } from '../../../base/iptables/iptables.ts';
import { podRanges } from '../routes.ts';
import type { RefreshableAttachments } from './cni-results.ts';
import { IptablesRules } from './iptables-rules.ts';
import { knownPods } from './known-pods.ts';
import { NftRules, resyncMs } from './nft-rules.ts';
import { planPolicies } from './policy-plan.ts';
import { policyPod, slimPod, type PolicyPod } from './policy-pod.ts';
import type { RenderInput } from './render.ts';

export interface PolicyEnforcerDependencies extends ClientDependencies {
  readonly client: ApiClient;
  readonly nodes: Informer<Node>;
  /** Creates the source of pod addresses, which runs only while policies exist. */
  readonly attachments: () => RefreshableAttachments;
  readonly run: CommandRunner;
  readonly iptables: (family: IpFamily) => Iptables;
}

export interface Enforcement {
  /** Whether the kernel has rules for policies. Undefined until they are first written, or known to be unnecessary. */
  readonly hasRules: boolean | undefined;
  onChange(listener: () => void): void;
}

const stopped = 'no network policies';

/** The informers that run while there are policies. */
interface Watched {
  readonly pods: Informer<Pod>;
  readonly namespaces: Informer<Namespace>;
  /** The rules do not wait for these, because without them they only allow less. */
  readonly classes: Informer<IngressClass>;
  readonly attachments: RefreshableAttachments;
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
  readonly #nft: NftRules;
  readonly #iptables: IptablesRules;
  /** Where the rules are. Undefined before the first are written, when an earlier process may have left some. */
  #backend: 'nft' | 'iptables' | undefined;
  #hasRules: boolean | undefined;
  readonly #listeners: (() => void)[] = [];
  /** The error of the last sync, or undefined if it succeeded or none was needed. */
  #lastError: string | undefined;
  constructor(nodeName: string, deps: PolicyEnforcerDependencies) {
    this.#nodeName = nodeName;
    this.#deps = deps;
    this.#nft = new NftRules(deps.run, deps.clock);
    this.#iptables = new IptablesRules(deps.iptables);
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
      this.#backend = undefined;
      await this.#nft.remove();
      await this.#removeIptablesRules();
      return;
    }
    const watched = (this.#watched ??= this.#watch(signal));
    await Promise.all([watched.pods.waitForSync(watched.link), watched.namespaces.waitForSync(watched.link)]);
    await this.#write(watched);
  }

  #watch(signal: AbortSignal): Watched {
    const { client, logger, attachments: makeAttachments } = this.#deps;
    const link = linkSignal(signal);
    const attachments = makeAttachments();
    const podInformer = new Informer(client, pods, { transform: slimPod }, this.#deps);
    const namespaceInformer = new Informer(client, namespaces, {}, this.#deps);
    const classes = new Informer(client, ingressClasses, {}, this.#deps);
    const again = (): void => this.#queue.add('sync');
    classes.onChange(again);
    podInformer.onChange((event) => {
      if (this.#isRelevant(event)) again();
    });
    namespaceInformer.onChange(({ kind, object, previous }) => {
      if (kind !== 'updated' || jsonText(previous.metadata.labels) !== jsonText(object.metadata.labels)) again();
    });
    attachments.onChange(again);
    const ended = runServices([podInformer, namespaceInformer, classes, attachments], link.signal).catch(
      (err: unknown) => {
        logger.warn({ cause: errorMessage(err) }, 'pod watch stopped; retrying');
        this.#watched = undefined;
        this.#queue.addAfter('sync', 1_000);
      },
    );
    logger.info({ policies: this.#policies.size }, 'enforcing network policies');
    return { pods: podInformer, namespaces: namespaceInformer, classes, attachments, link, ended };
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

  #podRanges(): RenderInput['podRanges'] {
    const self = this.#deps.nodes.get(this.#nodeName);
    const ranges = self === undefined ? [] : podRanges(self);
    return ranges.map((cidr) => ({ cidr, family: parseCidr(cidr)?.family ?? 'IPv4' }));
  }

  async #write(watched: Watched): Promise<void> {
    const ranges = this.#podRanges();
    if (ranges.length === 0) return;
    await watched.attachments.refresh();
    const views = watched.pods.list().flatMap((pod) => this.#view(pod) ?? []);
    const plan = planPolicies({
      policies: this.#policies.list(),
      pods: knownPods(views, watched.attachments.list(), this.#nodeName),
      namespaces: new Map(watched.namespaces.list().map(({ metadata }) => [metadata.name, metadata.labels ?? {}])),
      nodeName: this.#nodeName,
      servesNginxClass: servesNginxClass(watched.classes.list()),
    });
    const input = { plan, podRanges: ranges };
    const isInNft = this.#backend !== 'iptables' && (await this.#tryNft(input));
    if (!isInNft) await this.#iptables.write(input);
    this.#report(true);
    const backend = isInNft ? 'nft' : 'iptables';
    if (backend !== this.#backend) await (isInNft ? this.#removeIptablesRules() : this.#nft.remove());
    this.#backend = backend;
  }

  /** The kernel may lack a module. Without root, it also rejects a large transaction. */
  async #tryNft(input: RenderInput): Promise<boolean> {
    try {
      await this.#nft.write(input);
      return true;
    } catch (err) {
      this.#deps.logger.info({ cause: errorMessage(err) }, 'enforcing network policies with iptables');
      return false;
    }
  }

  #removeIptablesRules(): Promise<void> {
    return this.#iptables.remove(this.#podRanges().map(({ family }) => family));
  }
}
