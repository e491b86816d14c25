import { at } from '../../api/behavior.ts';
import { withSpec } from '../../api/strategy.ts';
import type { JsonObject } from '../../base/json.ts';
import type { AdmissionAttributes, AdmissionPlugin } from '../contracts/admission-plugin.ts';
import { type ServerDeps } from '../contracts/server-deps.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { forResource, nameFor, podOf, forbid, type MutateAttributes } from './plugin.ts';

const group = 'scheduling.k8s.io';

interface Resolved {
  readonly name: string;
  readonly value: number;
  readonly preemptionPolicy: string;
}

/** Sets the priority of a pod from its PriorityClass, and rejects a second default class. */
export class PriorityPlugin implements AdmissionPlugin {
  readonly name = 'Priority';
  readonly #deps: Pick<ServerDeps, 'storage'>;
  constructor(deps: Pick<ServerDeps, 'storage'>) {
    this.#deps = deps;
  }

  handles(...[operation, target]: Parameters<AdmissionPlugin['handles']>): boolean {
    return (
      forResource(['CREATE', 'UPDATE'], '', 'pods')(operation, target) ||
      forResource(['CREATE', 'UPDATE'], group, 'priorityclasses')(operation, target)
    );
  }

  async mutate(attributes: MutateAttributes): Promise<JsonObject> {
    if (attributes.resource === 'priorityclasses') return attributes.object;
    const { spec } = podOf(attributes.object);
    if (attributes.operation === 'UPDATE') {
      // An update may leave out the fields that this plugin set when the pod was created.
      const missing = (['priority', 'preemptionPolicy'] as const).filter(
        (name) => spec[name] === undefined && at(attributes.oldObject, 'spec', name) !== undefined,
      );
      return missing.length === 0
        ? attributes.object
        : withSpec(
            attributes.object,
            Object.fromEntries(missing.map((name) => [name, at(attributes.oldObject, 'spec', name)])),
          );
    }
    const resolved =
      (spec.priorityClassName ?? '') === ''
        ? await this.#defaultClass()
        : await this.#namedClass(spec.priorityClassName as string);
    if (resolved === undefined)
      throw forbid(attributes, `no PriorityClass with name ${spec.priorityClassName ?? ''} was found`);
    const { name, value, preemptionPolicy } = resolved;
    if (spec.priority !== undefined && spec.priority !== value) {
      throw forbid(
        attributes,
        `the integer value of priority (${spec.priority}) must not be provided in pod spec; priority admission controller computed ${value} from the given PriorityClass name`,
      );
    }
    if (spec.preemptionPolicy !== undefined && spec.preemptionPolicy !== preemptionPolicy) {
      throw forbid(
        attributes,
        `the string value of PreemptionPolicy (${spec.preemptionPolicy}) must not be provided in pod spec; priority admission controller computed ${preemptionPolicy} from the given PriorityClass name`,
      );
    }
    return withSpec(attributes.object, {
      ...(name === '' ? {} : { priorityClassName: name }),
      priority: value,
      preemptionPolicy,
    });
  }

  async #namedClass(name: string): Promise<Resolved | undefined> {
    for (const match of ['any', 'latest'] as const) {
      const stored = await this.#deps.storage.get(
        storedAt(group, 'priorityclasses'),
        { namespace: '', name },
        { match },
      );
      if (stored !== undefined) return resolve(stored.object);
    }
    return undefined;
  }

  async #defaultClass(): Promise<Resolved> {
    return (await this.#markedDefault()) ?? { name: '', value: 0, preemptionPolicy: 'PreemptLowerPriority' };
  }

  /** If two servers created a default class at the same time, the lowest value applies. */
  async #markedDefault(): Promise<Resolved | undefined> {
    const { items } = await this.#deps.storage.list(storedAt(group, 'priorityclasses'), { match: 'any' });
    return items
      .filter((item) => item.object['globalDefault'] === true)
      .map((item) => resolve(item.object))
      .sort((a, b) => a.value - b.value)[0];
  }

  async validate(attributes: AdmissionAttributes): Promise<void> {
    if (attributes.resource !== 'priorityclasses' || attributes.object?.['globalDefault'] !== true) return;
    const present = await this.#markedDefault();
    if (present === undefined || (attributes.operation === 'UPDATE' && present.name === nameFor(attributes))) return;
    throw forbid(attributes, `PriorityClass ${present.name} is already marked as default. Only one default can exist`);
  }
}

function resolve(object: JsonObject): Resolved {
  return {
    name: String(at(object, 'metadata', 'name')),
    value: Number(object['value'] ?? 0),
    preemptionPolicy:
      typeof object['preemptionPolicy'] === 'string' ? object['preemptionPolicy'] : 'PreemptLowerPriority',
  };
}
