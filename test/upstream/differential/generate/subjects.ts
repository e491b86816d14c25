import type { JsonObject } from '../../../../pkg/base/json.ts';
import { protobufType } from '../encodings.ts';
import type { CaseContext } from '../part.ts';
import { caseName, type Step } from '../step.ts';
import { collectionOf, type Kind } from './catalog.ts';
import type { Dice } from './dice.ts';

/** The object that a case changes. */
export interface Subject {
  readonly kind: Kind;
  readonly seed: JsonObject;
  readonly collection: string;
  readonly item: string;
}

/** A stored object of the first kinds would make a server call out, or affect other cases. Reviews are not stored. */
const neverStored =
  /WebhookConfiguration|APIService|ServiceCIDR|IPAddress|Definition|FlowSchema|PriorityLevel|Review|^Binding/;

export function canBeStored({ kind }: Kind): boolean {
  return !neverStored.test(kind);
}

function weightOf({ kind }: Kind): number {
  if (kind === 'Pod') return 10;
  return /^(Service|Job|StatefulSet|Node|Horizontal.*|Persistent.*|Custom.*|Resource(Claim|Slice))$/.test(kind) ? 3 : 1;
}

export function subjectOf(kind: Kind, seed: JsonObject, namespace: string): Subject {
  const collection = collectionOf(kind, namespace);
  return { kind, seed, collection, item: `${collection}/${caseName}` };
}

/** Prefers the kinds with the most rules. Without `namespace`, the object is in one of the shared namespaces. */
export function chooseSubject(
  { dice, catalog }: CaseContext,
  fits: (kind: Kind) => boolean,
  namespace?: string,
): Subject {
  const kind = dice.pick(catalog.kinds.filter(fits).flatMap((each) => Array<Kind>(weightOf(each)).fill(each)));
  const shared = /Quota|LimitRange/.test(kind.kind) ? 'quotas' : dice.pick(['plain', 'plain', 'plain', 'limited']);
  return subjectOf(kind, dice.pick(kind.seeds), namespace ?? shared);
}

/** Chooses how a case encodes its objects, and which encoding it accepts. */
export function chooseEncoding(dice: Dice): Pick<Step, 'encoding' | 'accept'> {
  if (dice.chance(0.75)) return {};
  return dice.pick([{ encoding: 'protobuf' }, { encoding: 'protobuf', accept: protobufType }, { encoding: 'yaml' }]);
}

/** Reports whether a field can change without naming another object or version. */
export function keepsIdentity(path: string): boolean {
  return !/^metadata(\.(name|namespace|generateName|resourceVersion|managedFields)|$)/.test(path);
}

/** Returns a stored object in the form that a client edits. */
export function editable(object: JsonObject): JsonObject {
  const { managedFields: _, deletionTimestamp: __, ...metadata } = object['metadata'] as JsonObject;
  return { ...object, metadata };
}
