import { isJsonObject, type JsonObject, type JsonValue } from '../../../../pkg/base/json.ts';
import { storedUid, storedVersion } from '../chosen-values.ts';
import type { CaseContext } from '../part.ts';
import { caseName, type PatchType, type Step } from '../step.ts';
import { mutate, type Mutation } from './mutations.ts';
import { clientSidePatchOf, jsonPatchOf, mergePatchOf, strategicPatchOf, withLastApplied } from './patches.ts';
import { withValueAt } from './paths.ts';
import { editable, keepsIdentity, type Subject } from './subjects.ts';

export const tableType = 'application/json;as=Table;v=v1;g=meta.k8s.io';

/** Generates a history of writes to one object, by several field managers. */
export class Writes {
  readonly #context: CaseContext;
  readonly #subject: Subject;
  /** Added to each step. */
  readonly #common: Partial<Step>;
  /** Upstream's stored object. */
  #current: JsonObject | undefined;
  /** The configuration that the next apply starts from. */
  #applied: JsonObject;
  /** Empty, or `/status`. */
  #part = '';
  constructor(context: CaseContext, subject: Subject, common: Partial<Step> = {}) {
    this.#context = context;
    this.#subject = subject;
    this.#common = common;
    this.#applied = subject.seed;
  }

  async send(count: number): Promise<void> {
    const { dice, send } = this.#context;
    const { kind, item } = this.#subject;
    for (let index = 0; index < count; index++) {
      this.#part = kind.subresources.includes('status') && dice.chance(0.25) ? '/status' : '';
      const step = this.#current === undefined ? this.#creation() : this.#change(this.#current);
      const reply = await send({ ...this.#common, ...step });
      if (!reply.isAccepted || step.method === 'GET') continue;
      if (step.patch === 'apply' && !step.path.includes('/scale') && dice.chance(0.7))
        this.#applied = step.body as JsonObject;
      // A read can differ from the response to the write, because it decodes the stored bytes.
      const isRead = step.method === 'DELETE' || step.path.includes('/scale') || dice.chance(0.3);
      const stored = isRead ? await send({ method: 'GET', path: item }) : reply;
      this.#current = stored.status < 300 ? editable(stored.body()) : undefined;
    }
  }

  #creation(): Step {
    const { dice } = this.#context;
    const { seed, collection } = this.#subject;
    const body = dice.chance(0.5) ? seed : this.#mutation(seed).object;
    this.#part = '';
    return dice.oneOf<Step>([
      () => this.#apply(body),
      () => this.#apply(body),
      () => ({ method: 'POST', path: `${collection}?${this.#manager()}`, body }),
      () => ({
        method: 'POST',
        path: `${collection}?fieldManager=kubectl-client-side-apply`,
        body: withLastApplied(body),
      }),
      () => this.#put(body),
    ]);
  }

  #change(current: JsonObject): Step {
    const { dice } = this.#context;
    const { seed, item, kind } = this.#subject;
    const identity = { apiVersion: kind.apiVersion, kind: kind.kind, metadata: { name: caseName } };
    const change = this.#mutation(current);
    const merge = (): Step => this.#patch('merge', mergePatchOf(change.object, change.path));
    const strategic = (): Step =>
      kind.schema.$ref === undefined
        ? merge()
        : this.#patch('strategic', strategicPatchOf(dice, change.object, change.path));
    const applyChange = (): Step => this.#apply(this.#mutation(this.#applied).object);
    return dice.oneOf<Step>([
      () => this.#put(change.object),
      () => this.#put(dice.pick([current, withValueAt(seed, ['metadata', 'resourceVersion'], storedVersion)])),
      merge,
      strategic,
      strategic,
      () => this.#patch('json', jsonPatchOf(dice, current, change, this.#mutation(current).path)),
      applyChange,
      applyChange,
      () => this.#apply({ ...this.#subset(this.#applied), ...identity }),
      () => this.#apply({ ...(mergePatchOf(change.object, change.path) as JsonObject), ...identity }),
      () => this.#apply(seed),
      () => this.#clientSideApply() ?? merge(),
      () => (kind.subresources.includes('scale') ? this.#scale() : merge()),
      () => this.#deletion(),
      () => ({ method: 'GET', path: `${item}?includeObject=None`, accept: tableType }),
    ]);
  }

  #mutation(object: JsonObject): Mutation {
    const { dice } = this.#context;
    const isStatus = (this.#part !== '') !== dice.chance(0.1);
    const isAllowed = (path: string): boolean =>
      keepsIdentity(path) && (path.startsWith('metadata') || path.startsWith('status') === isStatus);
    return mutate(this.#context, this.#subject.kind.schema, object, { isAllowed });
  }

  #manager(): string {
    return `fieldManager=${this.#context.dice.pick(['a', 'b', 'c', 'kubectl'])}`;
  }

  #put(body: JsonValue): Step {
    return { method: 'PUT', path: `${this.#subject.item}${this.#part}?${this.#manager()}`, body };
  }

  #patch(patch: PatchType, body: JsonValue): Step {
    return { ...this.#put(body), method: 'PATCH', patch };
  }

  #apply(body: JsonObject): Step {
    const step = this.#patch('apply', body);
    return { ...step, path: `${step.path}&force=${this.#context.dice.chance(0.4)}` };
  }

  #clientSideApply(): Step | undefined {
    const { item, kind } = this.#subject;
    if (kind.schema.$ref === undefined) return undefined;
    const body = clientSidePatchOf(this.#applied, this.#mutation(this.#applied).object, kind.schema.$ref);
    return (
      body && { method: 'PATCH', patch: 'strategic', path: `${item}?fieldManager=kubectl-client-side-apply`, body }
    );
  }

  #subset(object: JsonObject): JsonObject {
    const kept = Object.entries(this.#context.dice.some(object, 0.7));
    return Object.fromEntries(kept.map(([key, value]) => [key, isJsonObject(value) ? this.#subset(value) : value]));
  }

  #scale(): Step {
    const { dice } = this.#context;
    const spec = { replicas: dice.pick([0, 1, 5, -1]) };
    const scale = { apiVersion: 'autoscaling/v1', kind: 'Scale', metadata: { name: caseName }, spec };
    this.#part = '/scale';
    return dice.pick([this.#put(scale), this.#patch('merge', { spec }), this.#apply(scale)]);
  }

  #deletion(): Step {
    const { dice } = this.#context;
    this.#part = '';
    if (dice.chance(0.5))
      return this.#patch('merge', { metadata: { finalizers: dice.pick([null, ['example.test/a']]) } });
    const body = dice.some({
      propagationPolicy: dice.pick(['Orphan', 'Foreground', 'Background']),
      gracePeriodSeconds: dice.pick([0, 30, 60, -1]),
      orphanDependents: dice.chance(0.5),
      preconditions: dice.pick([{ uid: 'other' }, { uid: storedUid }, { resourceVersion: storedVersion }]),
    });
    return { method: 'DELETE', path: this.#subject.item, body };
  }
}
