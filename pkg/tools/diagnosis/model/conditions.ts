import { textOrEmpty } from '../../../base/json.ts';
import type { ApiObject } from '../../../client/resource.ts';

/** What a condition says about its object. It is `neutral` if its type only describes a state, or is not recognized. */
export type ConditionHealth = 'failing' | 'unknown' | 'neutral' | 'healthy';

/** A condition from any depth of an object's status. */
export interface NestedCondition {
  /** The path of its list, such as `status.parents[0].conditions`. */
  readonly path: string;
  /** The part of the object that it describes, such as `parent web` or `listener http`. Empty for the whole object. */
  readonly scope: string;
  readonly type: string;
  readonly status: string;
  /** Empty if the condition has none, like `message`. */
  readonly reason: string;
  readonly message: string;
  readonly lastTransitionTime: string | undefined;
  readonly health: ConditionHealth;
  /** True if it describes an earlier generation of the object. */
  readonly isStale: boolean;
}

type Fields = Readonly<Record<string, unknown>>;

const isFields = (value: unknown): value is Fields => typeof value === 'object' && value !== null;

/** Kubernetes does not declare the polarity of a condition, so it is inferred from the words of its type. */
const badIfTrue =
  /^Invalid|^NonStructural|^Failed[A-Z]|(?<!No|Not)(Degraded|Fail(ed|ing|ure)|Stalled|Errors?|Errored|Conflict(ed)?|Invalid|Pressure|Unavailable|Unhealthy|Denied|Deadlock|Dangling|Problem|Not(Ready|Available|Found))$/;
const badIfFalse =
  /(Ready|(?<!Update|Updates|Upgrade|Version)Available|Accepted|Programmed|ResolvedRefs|Resolved|Synced|Healthy|Established|Reconciled|Succeeded|Success(ful)?|Valid|Admitted|Installed|Deployed|PodScheduled|^Initialized)$/;
const failureReason = /(?<!No|Not|Without)(Fail|Error|Invalid|Aborted|DeadlineExceeded|NotFound)/;

function healthOf(type: string, status: string, reason: string): ConditionHealth {
  const bad = badIfTrue.test(type) ? 'True' : badIfFalse.test(type) || failureReason.test(reason) ? 'False' : undefined;
  if (bad === undefined) return 'neutral';
  if (status === bad) return 'failing';
  if (status !== 'True' && status !== 'False') return 'unknown';
  return badIfTrue.test(type) || badIfFalse.test(type) ? 'healthy' : 'neutral';
}

/** Names an entry of a list such as `listeners`, by its own name or by the object that it refers to. */
function entryName(list: string, entry: unknown, index: number): string {
  const fields = isFields(entry) ? entry : {};
  const reference = Object.entries(fields).find(([key, value]) => key.endsWith('Ref') && isFields(value))?.[1];
  const { name, sectionName } = isFields(reference) ? reference : fields;
  const section = textOrEmpty(sectionName) && `/${textOrEmpty(sectionName)}`;
  return `${list.replace(/(?<=ss|us)es$|s$/, '')} ${textOrEmpty(name) || index}${section}`;
}

/** A custom resource can have any shape, so the search is bounded. */
const depthMax = 6;
const conditionsMax = 200;

const order: readonly ConditionHealth[] = ['failing', 'unknown', 'neutral', 'healthy'];

/** Returns the conditions at every depth of an object's status, failing ones first. */
export function conditionsOf(object: Pick<ApiObject, 'metadata'>): readonly NestedCondition[] {
  const found: NestedCondition[] = [];
  const add = (entry: unknown, path: string, scopes: readonly string[]): void => {
    if (!isFields(entry) || textOrEmpty(entry['type']) === '' || found.length >= conditionsMax) return;
    const { observedGeneration, status: given } = entry;
    const status = typeof given === 'boolean' ? (given ? 'True' : 'False') : textOrEmpty(given);
    const [type, reason] = [textOrEmpty(entry['type']), textOrEmpty(entry['reason'])];
    found.push({
      path,
      scope: scopes.join(', '),
      type,
      status,
      reason,
      message: textOrEmpty(entry['message']),
      lastTransitionTime: textOrEmpty(entry['lastTransitionTime']) || undefined,
      health: healthOf(type, status, reason),
      isStale:
        typeof observedGeneration === 'number' &&
        observedGeneration > 0 &&
        observedGeneration < (object.metadata.generation ?? 0),
    });
  };
  const visit = (value: unknown, path: string, scopes: readonly string[]): void => {
    if (!isFields(value) || scopes.length > depthMax) return;
    for (const [key, child] of Object.entries(value)) {
      const own = `${path}.${key}`;
      if (!Array.isArray(child)) visit(child, own, [...scopes, key]);
      else if (/^conditions$|Conditions$/.test(key)) for (const entry of child) add(entry, own, scopes);
      else child.forEach((entry, index) => visit(entry, `${own}[${index}]`, [...scopes, entryName(key, entry, index)]));
    }
  };
  visit((object as Fields)['status'], 'status', []);
  return found.sort((a, b) => order.indexOf(a.health) - order.indexOf(b.health));
}
