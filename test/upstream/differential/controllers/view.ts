import { at } from '../../../../pkg/api/behavior.ts';
import { canonicalJson } from '../../../../pkg/api/hash.ts';
import { isJsonObject, type JsonObject, type JsonValue, textOrEmpty } from '../../../../pkg/base/json.ts';
import type { ApiObject } from '../../../../pkg/client/resource.ts';
import type { Event, Pod } from '../../../../pkg/generated/types/core-v1.ts';
import type { EventLine, State } from './compare-states.ts';
import type { Family } from './history.ts';
import { comparedKinds, type Kind } from './kinds.ts';

/** The lists whose order has no meaning. */
const unorderedLists = new Set([
  'endpoints',
  'subsets',
  'addresses',
  'notReadyAddresses',
  'ports',
  'taints',
  'finalizers',
  'ownerReferences',
  'active',
  'reservedFor',
  'volumesAttached',
  'resourceClaimStatuses',
]);
const ignoredFields = new Set([
  'resourceVersion',
  // Whether a change has this annotation depends on how the changes were batched.
  'endpoints.kubernetes.io/last-change-trigger-time',
]);
/** Clients drop the events of an object after a burst of 25. */
const eventsPerObjectMax = 20;

function sortedBy<T>(items: readonly T[], keyOf: (item: T) => string): readonly T[] {
  const keyed = items.map((item) => ({ item, key: keyOf(item) }));
  return keyed.sort((a, b) => Number(a.key > b.key) - Number(a.key < b.key)).map(({ item }) => item);
}

/** The objects of one history on one control plane, and their form without generated names and times. */
export class View {
  /** The history's namespace. */
  readonly name: string;
  /** Increases with each change. */
  version = 0;
  readonly #family: Omit<Family, 'generate'>;
  readonly #startMs = Date.now();
  readonly #objects = new Map<string, ApiObject>();
  /** Template hashes differ between the control planes, so each is replaced by what its template contains. */
  readonly #templateTags = new Map<string, string>();
  #canonicalTexts = new WeakMap<ApiObject, string>();
  constructor(name: string, family: Omit<Family, 'generate'>) {
    this.name = name;
    this.#family = family;
  }

  apply(object: ApiObject, isDeleted: boolean): void {
    const { name = '', labels } = object.metadata;
    const key = `${object.kind}/${name}`;
    if (isDeleted) this.#objects.delete(key);
    else this.#objects.set(key, object);
    this.version++;
    const json = object as unknown as JsonObject;
    const holder = labels?.['pod-template-hash'] === undefined ? json['data'] : json;
    const template = at(holder, 'spec', 'template');
    const hash = name.slice(name.lastIndexOf('-') + 1);
    if (template === undefined || this.#templateTags.has(hash)) return;
    const image = textOrEmpty(at(template, 'spec', 'containers', 0, 'image'));
    this.#templateTags.set(hash, `{${image}${textOrEmpty(at(template, 'metadata', 'annotations', 'restarted'))}}`);
    this.#canonicalTexts = new WeakMap();
  }

  /** `key` is KIND/NAME. */
  get(key: string): ApiObject | undefined {
    return this.#objects.get(key);
  }

  list<T extends ApiObject = ApiObject>(kind: Kind): readonly T[] {
    return [...this.#objects.values()].filter((object): object is T => object.kind === kind);
  }

  /** Orders objects by their content, so that a rank selects equivalent ones on both control planes. */
  ranked<T extends ApiObject = ApiObject>(kind: Kind): readonly T[] {
    if (kind === 'Node') return this.#rankedNodes() as readonly T[];
    const withRanks = this.#nodeRenamer();
    return sortedBy(this.list<T>(kind), (object) => withRanks(this.#canonicalText(object)));
  }

  /** Replaces the names, times and addresses that a control plane has chosen. */
  plainText(text: string): string {
    let plain = text.replace(/[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/g, 'UID').replaceAll(this.name, 'NS');
    for (const [hash, tag] of this.#templateTags) plain = plain.replaceAll(hash, tag);
    // The template of a ReplicaSet that could not be created is unknown.
    plain = plain.replace(/\bweb-[bcdf4-9]{7,10}\b/g, 'web-HASH');
    // Upstream lists the autoscalers of a pod in random order.
    plain = plain.replace(/(?<=multiple HPAs: \[)[^\]]*/, (names) => names.split(' ').sort().join(' '));
    return plain
      .replace(/-[bcdfghjklmnpqrstvwxz24-9]{5}\b/g, '-*')
      .replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, (time) => (Date.parse(time) > this.#startMs - 3000 ? 'TIME' : time))
      .replace(/\b10\.(96|244)\.\d+\.\d+/g, 'IP')
      .replace(/0\/\d+ nodes are available: .*/, withoutOtherNodes);
  }

  state(): State {
    const withRanks = this.#nodeRenamer();
    const objects: Record<string, string[]> = {};
    for (const object of this.#objects.values()) {
      if (!(object.kind in comparedKinds) || object.metadata.name === 'kube-root-ca.crt') continue;
      const key = `${object.kind}/${withRanks(this.plainText(stableName(object)))}`;
      objects[key] = [...(objects[key] ?? []), withRanks(this.#canonicalText(object))].sort();
    }
    return { objects, ...this.#events() };
  }

  #events(): Pick<State, 'events' | 'flooded'> {
    const lines = new Map<string, EventLine>();
    const counts = new Map<string, number>();
    const withoutNodeNumbers = (text: string): string =>
      this.#family.hasEqualNodes === true ? text.replace(/NS-n\d/g, 'NS-n') : text;
    for (const event of this.list<Event>('Event')) {
      const { involvedObject, type = '', reason = '', message = '', count = 1 } = event;
      const subject = withoutNodeNumbers(this.plainText(`${involvedObject.kind}/${involvedObject.name}`));
      counts.set(subject, (counts.get(subject) ?? 0) + count);
      // Conflicts depend on timing.
      if (/the object has been modified|Precondition failed/.test(message)) continue;
      const text = withoutNodeNumbers(this.plainText(message))
        .replace('(combined from similar events): ', '')
        .replace(/(?<=replica set \S+ )from \d+ to \d+/, 'from N to N');
      const line = { subject, reason, text: `${type} ${event.source?.component || event.reportingComponent}: ${text}` };
      lines.set(JSON.stringify(line), line);
    }
    const flooded = [...counts].filter(([, count]) => count > eventsPerObjectMax).map(([subject]) => subject);
    return { events: sortedBy([...lines.values()], (line) => JSON.stringify(line)), flooded: flooded.sort() };
  }

  #plain(value: JsonValue | undefined, key = ''): JsonValue | undefined {
    if (typeof value === 'string') return this.plainText(value);
    if (Array.isArray(value)) {
      const items = value.map((item: JsonValue) => this.#plain(item) ?? null);
      if (key === 'conditions') return Object.fromEntries(items.map((item) => [String(at(item, 'type')), item]));
      return unorderedLists.has(key) ? sortedBy(items, canonicalJson) : items;
    }
    if (!isJsonObject(value)) return /[nN]odePort$/.test(key) ? 'PORT' : value;
    const fields = Object.entries(value).filter(([name]) => !ignoredFields.has(name));
    if (key === 'annotations' && fields.length === 0) return undefined;
    return Object.fromEntries(fields.map(([name, field]) => [this.plainText(name), this.#plain(field, name)]));
  }

  #canonicalText(object: ApiObject): string {
    let text = this.#canonicalTexts.get(object);
    if (text === undefined) {
      const isScaled = this.#family.isAutoscaled === true && /Deployment|StatefulSet/.test(object.kind);
      const countsSteps = isScaled || /ReplicaSet|EndpointSlice/.test(object.kind);
      text = canonicalJson(this.#plain((countsSteps ? withoutGeneration(object) : object) as unknown as JsonObject));
      this.#canonicalTexts.set(object, text);
    }
    return text;
  }

  /** Equal nodes are ordered by what they hold, and others by their names. */
  #rankedNodes(): readonly ApiObject[] {
    const nodes = sortedBy(this.list('Node'), ({ metadata }) => metadata.name ?? '');
    if (this.#family.hasEqualNodes !== true) return nodes;
    const pods = this.list<Pod>('Pod');
    return sortedBy(nodes, (node) => {
      const ownPods = pods.filter(({ spec }) => JSON.stringify(spec).includes(node.metadata.name ?? ''));
      const texts = [node, ...ownPods].map((object) => this.#canonicalText(object).replace(/NS-n\d/g, ''));
      return texts.sort().join();
    });
  }

  /** Returns a function that replaces the names of equal nodes by their ranks. */
  #nodeRenamer(): (text: string) => string {
    if (this.#family.hasEqualNodes !== true) return (text) => text;
    const names = this.#rankedNodes().map(({ metadata }) => this.plainText(metadata.name ?? ''));
    return (text) => text.replace(/NS-n\d/g, (name) => `NS-rank${names.indexOf(name)}`);
  }
}

/** The name of a VolumeAttachment is a hash. */
function stableName(object: ApiObject): string {
  if (object.kind !== 'VolumeAttachment') return object.metadata.name ?? '';
  const spec = at(object as unknown as JsonObject, 'spec');
  return `${textOrEmpty(at(spec, 'source', 'persistentVolumeName'))}@${textOrEmpty(at(spec, 'nodeName'))}`;
}

/** For an object whose generation counts intermediate steps. What remains is how far its status lags behind. */
function withoutGeneration(object: ApiObject & { readonly status?: { readonly observedGeneration?: number } }): object {
  const { generation = 0, ...metadata } = object.metadata;
  const lag = Number(generation) - (object.status?.observedGeneration ?? 0);
  return { ...object, metadata, status: object.status && { ...object.status, observedGeneration: -lag } };
}

const reasonsOfOtherNodes =
  /didn't satisfy plugin|Preemption is not helpful|node affinity\/selector|untolerated taint|were unschedulable/;

/** Concurrent histories see each other's nodes, so the scheduler's reasons for those are removed. */
function withoutOtherNodes(message: string): string {
  return message.replace(/0\/\d+ nodes are available: (.*?)\.(?= |$)/g, (_, list: string) => {
    const reasons = list
      .split(', ')
      .filter((reason) => !reasonsOfOtherNodes.test(reason))
      .map((reason) => reason.replace(/^\d+ (?=pod |cannot |persistent)/, ''));
    return `0/N nodes are available: ${reasons.sort().join(', ')}.`;
  });
}
