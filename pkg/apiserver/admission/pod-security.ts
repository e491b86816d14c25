import { at } from '../../api/behavior.ts';
import { isJsonObject, type JsonObject } from '../../base/json.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { AdmissionAttributes, AdmissionPlugin } from '../contracts/admission-plugin.ts';
import { labelsOf } from '../contracts/object-meta.ts';
import { type ServerDeps } from '../contracts/server-deps.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { invalidObject } from '../contracts/api-error.ts';
import type { PodSecuritySettings } from './admission-config.ts';
import { aggregateTexts, nameFor, podOf, forbid } from './plugin.ts';
import {
  evaluatePod,
  isStricter,
  levelsOfLabels,
  policyText,
  violationsText,
  type LevelsByMode,
} from './pod-security-policy.ts';
import { sameJson } from '../../base/same-json.ts';

/** The path of the pod template in kinds that create pods. */
const templates: Readonly<Record<string, readonly string[]>> = {
  'podtemplates.': ['template'],
  'replicationcontrollers.': ['spec', 'template'],
  'replicasets.apps': ['spec', 'template'],
  'deployments.apps': ['spec', 'template'],
  'statefulsets.apps': ['spec', 'template'],
  'daemonsets.apps': ['spec', 'template'],
  'jobs.batch': ['spec', 'template'],
  'cronjobs.batch': ['spec', 'jobTemplate', 'spec', 'template'],
};
const existingPodsMax = 3000;
/** The prefix of the labels of namespaces, and of the annotations in the audit log. */
const keyPrefix = 'pod-security.kubernetes.io/';

/**
 * Applies the Pod Security Standards that the labels of the namespace select. Pods that violate them are rejected;
 * objects that create pods only cause warnings.
 */
export class PodSecurity implements AdmissionPlugin {
  readonly name = 'PodSecurity';
  readonly #deps: Pick<ServerDeps, 'storage' | 'logger' | 'features'>;
  readonly #settings: PodSecuritySettings | undefined;
  constructor(deps: Pick<ServerDeps, 'storage' | 'logger' | 'features'>, settings?: PodSecuritySettings) {
    this.#deps = deps;
    this.#settings = settings;
  }

  handles(
    operation: AdmissionAttributes['operation'],
    { group, resource, subresource }: Pick<AdmissionAttributes, 'group' | 'resource' | 'subresource'>,
  ): boolean {
    if (operation !== 'CREATE' && operation !== 'UPDATE') return false;
    const target = `${resource}.${group}`;
    if (target === 'pods.') return subresource === '' || subresource === 'ephemeralcontainers';
    return subresource === '' && (target === 'namespaces.' || templates[target] !== undefined);
  }

  async validate(attributes: AdmissionAttributes): Promise<void> {
    const { group, resource, object } = attributes;
    if (object === undefined) return;
    if (group === '' && resource === 'namespaces') return this.#validateNamespace(attributes, object);
    const exempt = this.#exemption(attributes);
    if (exempt !== undefined) return attributes.annotate?.(`${keyPrefix}exempt`, exempt);
    const enforced = group === '' && resource === 'pods';
    if (enforced && attributes.operation === 'UPDATE' && !changesSecurity(object, attributes.oldObject)) return;
    const template = enforced ? object : at(object, ...(templates[`${resource}.${group}`] ?? []));
    if (!isJsonObject(template) || !isJsonObject(template['spec'])) return;
    const { policy, errors } = await this.#policy(attributes.namespace);
    if (errors.length > 0)
      attributes.annotate?.(
        `${keyPrefix}error`,
        `Failed to parse policy: ${aggregateTexts(errors.map(({ field, message }) => `${field}: ${message}`))}`,
      );
    this.#evaluate(attributes, podOf({ ...template, metadata: template['metadata'] ?? {} }), policy, enforced);
  }

  /** Exemptions do not apply to the labels of a namespace, which are always validated. */
  #exemption({ namespace, user }: AdmissionAttributes): 'namespace' | 'user' | undefined {
    if (this.#settings?.exemptions.namespaces.includes(namespace) === true) return 'namespace';
    return this.#settings?.exemptions.usernames.includes(user.name) === true ? 'user' : undefined;
  }

  #evaluate(
    attributes: AdmissionAttributes,
    pod: Pod,
    { enforce, audit, warn }: LevelsByMode,
    enforced: boolean,
  ): void {
    if (this.#exemptRuntime(pod)) return attributes.annotate?.(`${keyPrefix}exempt`, 'runtimeClass');
    if (enforced) attributes.annotate?.(`${keyPrefix}enforce-policy`, policyText(enforce));
    const audited = evaluatePod(pod, audit, this.#deps.features.version);
    if (audited.length > 0)
      attributes.annotate?.(
        `${keyPrefix}audit-violations`,
        `would violate PodSecurity "${policyText(audit)}": ${violationsText(audited)}`,
      );
    const violations = enforced ? evaluatePod(pod, enforce, this.#deps.features.version) : [];
    if (violations.length > 0)
      throw forbid(attributes, `violates PodSecurity "${policyText(enforce)}": ${violationsText(violations)}`);
    const warned = evaluatePod(pod, warn, this.#deps.features.version);
    if (warned.length > 0)
      attributes.warn(`would violate PodSecurity "${policyText(warn)}": ${violationsText(warned)}`);
  }

  #exemptRuntime({ spec }: Pod): boolean {
    return this.#settings?.exemptions.runtimeClasses.includes(spec.runtimeClassName ?? '') === true;
  }

  async #policy(namespace: string): Promise<ReturnType<typeof levelsOfLabels>> {
    const stored = await this.#deps.storage.get(
      storedAt('', 'namespaces'),
      { namespace: '', name: namespace },
      { match: 'any' },
    );
    return levelsOfLabels(labelsOf(stored?.object), this.#settings?.defaults);
  }

  async #validateNamespace(attributes: AdmissionAttributes, object: JsonObject): Promise<void> {
    const { policy, errors } = levelsOfLabels(labelsOf(object), this.#settings?.defaults);
    const before =
      attributes.operation === 'UPDATE'
        ? levelsOfLabels(labelsOf(attributes.oldObject), this.#settings?.defaults)
        : undefined;
    // Labels that were already invalid do not block unrelated changes.
    if (errors.length > 0 && !sameJson(errors, before?.errors ?? []))
      throw invalidObject('', 'Namespace', nameFor(attributes), errors);
    if (before !== undefined && !isStricter(policy.enforce, before.policy.enforce)) return;
    if (this.#settings?.exemptions.namespaces.includes(nameFor(attributes)) === true)
      this.#warnOfExemption(attributes, object, policy);
    else if (before !== undefined) await this.#warnAboutExisting(attributes, policy);
  }

  #warnOfExemption(attributes: AdmissionAttributes, object: JsonObject, policy: LevelsByMode): void {
    const labels = labelsOf(object);
    const modes = (['enforce', 'audit', 'warn'] as const).filter((mode) => policy[mode].level !== 'privileged');
    if (modes.length === 0 || sameJson(policy, levelsOfLabels({}, this.#settings?.defaults).policy)) return;
    const labeled = modes
      .filter((mode) => [mode, `${mode}-version`].some((label) => labels[`${keyPrefix}${label}`] !== undefined))
      .map((mode) => `${mode}=${policyText(policy[mode])}`);
    attributes.warn(
      `namespace "${nameFor(attributes)}" is exempt from Pod Security, and the policy (${labeled.join(', ')}) will be ignored`,
    );
  }

  /**
   * Warns about existing pods that violate the new level. Pods of one controller are alike, so one of each is checked
   * first; the limit then mostly skips duplicates.
   */
  async #warnAboutExisting(attributes: AdmissionAttributes, { enforce }: LevelsByMode): Promise<void> {
    const name = nameFor(attributes);
    const { items } = await this.#deps.storage.list(storedAt('', 'pods'), { namespace: name, match: 'any' });
    const pods = items.map(({ object }) => object).filter((object) => !this.#exemptRuntime(podOf(object)));
    const owners = new Set<string>();
    const firsts: JsonObject[] = [];
    const repeats: JsonObject[] = [];
    for (const pod of pods) {
      const owner = ownerUid(pod);
      (owner !== undefined && owners.has(owner) ? repeats : firsts).push(pod);
      if (owner !== undefined) owners.add(owner);
    }
    const checked = [...firsts, ...repeats].slice(0, existingPodsMax);
    const byReasons = new Map<string, string[]>();
    for (const pod of checked) {
      const reasons = evaluatePod(podOf(pod), enforce, this.#deps.features.version)
        .map(({ reason }) => reason)
        .join(', ');
      if (reasons !== '')
        byReasons.set(reasons, [...(byReasons.get(reasons) ?? []), String(at(pod, 'metadata', 'name'))]);
    }
    if (checked.length < pods.length)
      attributes.warn(
        `new PodSecurity enforce level only checked against the first ${checked.length} of ${pods.length} existing pods`,
      );
    if (byReasons.size === 0) return;
    attributes.warn(
      `existing pods in namespace "${name}" violate the new PodSecurity enforce level "${policyText(enforce)}"`,
    );
    const lines = [...byReasons].map(([reasons, names]) => {
      const [first = '', ...others] = names.sort();
      const more = others.length === 0 ? '' : ` (and ${others.length} other ${others.length === 1 ? 'pod' : 'pods'})`;
      return `${first}${more}: ${reasons}`;
    });
    for (const line of lines.sort()) attributes.warn(line);
  }
}

function ownerUid(object: JsonObject): string | undefined {
  const owners = at(object, 'metadata', 'ownerReferences');
  const owner = Array.isArray(owners)
    ? (owners.find((item: JsonObject) => item['controller'] === true) as JsonObject | undefined)
    : undefined;
  return owner === undefined ? undefined : String(owner['uid']);
}

/**
 * Reports whether the update changes images, containers or AppArmor annotations; other fields that the checks read
 * cannot change.
 */
function changesSecurity(object: JsonObject, old: JsonObject | undefined): boolean {
  if (old === undefined) return true;
  const images = (pod: JsonObject): JsonObject => ({
    of: ['initContainers', 'containers', 'ephemeralContainers'].map((field) => {
      const list = at(pod, 'spec', field);
      return Array.isArray(list) ? list.map((container: JsonObject) => container['image'] ?? '') : [];
    }),
    profiles: Object.entries((at(pod, 'metadata', 'annotations') ?? {}) as JsonObject)
      .filter(([key]) => key.startsWith('container.apparmor.security.beta.kubernetes.io/'))
      .sort()
      .flat() as readonly string[],
  });
  return !sameJson(images(object), images(old));
}
