import type { ApiObject } from '../../../client/resource.ts';
import { resourceName, type ObjectId } from '../../history/change.ts';
import { watchedResources } from '../../history/watched-resources.ts';
import { conditionsOf, type NestedCondition } from '../model/conditions.ts';
import { objectsOf } from '../model/model.ts';
import type { Severity } from '../model/severity.ts';
import { describeCommand } from './commands.ts';
import { gatewayCause, orphanedRoute } from './gateways.ts';
import { objectProblem } from './object-problem.ts';
import { hasLasted, joined, summary, text, timeOf, type Context, type Problem } from './problem.ts';

/** These built-in resources can have conditions that no rule of their own explains. */
const extensible = /^(nodes|services|persistentvolumeclaims|poddisruptionbudgets\.policy)$/;

const builtIn = new Set(watchedResources.map(resourceName).filter((name) => !extensible.test(name)));

/** Only these types mean the same in every API. The polarity of the others is a guess. */
const knownTypes =
  /^(Ready|Available|Accepted|Programmed|ResolvedRefs|Synced|Healthy|Established|NamesAccepted|Succeeded|Degraded|Failed|Stalled|Conflicted|NotReady)$/;

const intendedReason =
  /Suspend|Paused|Hibernat|Stopped|ScaledTo|ScaledDown|Disabled|NoTraffic|Standby|Completed|KubectlDeny|NoMatchingNode|Succeeded$/;
const progressReason =
  /Progress|Pending|Creating|Provisioning|Reconciling|Updating|Upgrading|Initializing|Waiting|DependencyNotReady/;

/** A controller sets these at once and for good, so there is nothing to wait for. */
const finalTypes = /^(Accepted|ResolvedRefs|Conflicted|PartiallyInvalid|Stalled)$/;

type Fields = Readonly<Record<string, unknown>>;

const fieldsOf = (object: ApiObject, part: 'spec' | 'status'): Fields =>
  (object as unknown as Readonly<Record<string, Fields | null>>)[part] ?? {};

/** Returns the field with which many resources summarize their status, such as `phase`, and its value. */
const phaseOf = (object: ApiObject): readonly [string, string] | undefined =>
  Object.entries(fieldsOf(object, 'status')).find(
    (entry): entry is [string, string] =>
      /^(phase|state|status|printableStatus)$/.test(entry[0]) && typeof entry[1] === 'string',
  );

function isIntended(object: ApiObject, { reason }: NestedCondition): boolean {
  const { suspend, suspended, paused, replicas, running, runStrategy } = fieldsOf(object, 'spec');
  const isStopped = replicas === 0 || running === false || runStrategy === 'Halted';
  return (
    isStopped || [suspend, suspended, paused].includes(true) || intendedReason.test(`${reason} ${phaseOf(object)?.[1]}`)
  );
}

/** Reports a resource that has no failing condition, but whose phase says that it failed. */
const seeMessage = text("Its controller's message has the details.", '자세한 내용은 컨트롤러의 메시지에 있습니다.');
const unknownCause = text('The cause is unknown.', '원인을 알 수 없습니다.');

function phaseProblem(id: ObjectId, object: ApiObject): Problem | undefined {
  const [field, value = ''] = phaseOf(object) ?? [];
  const { message, error } = fieldsOf(object, 'status');
  const details = [message, error, (error as Fields | undefined)?.['message']].find((one) => typeof one === 'string');
  if (!/^(fail(ed|ure)|error(ed)?|degraded|invalid)$/i.test(value)) return undefined;
  return {
    key: `condition/${id}`,
    workload: id,
    evidence: [id],
    ...summary(
      value,
      `${object.kind} ${object.metadata.name} has the ${field} ${value}`,
      `${object.kind} ${object.metadata.name}의 ${field} 값이 ${value}입니다`,
    ),
    // Without a message, the phase may describe something that the resource only reports on.
    ...(!details && { severity: 'warning' }),
    reasoning: details ? seeMessage : unknownCause,
    nextStep: describeCommand(id),
    message: details ?? '',
    since: undefined,
  };
}

const failedValue = /^(?!no)(\w*fail(ed|ure)|failed\w*|error(ed)?|\w+_err|degraded|invalid|unhealthy|red)$/i;

/** Returns the path and value of a field that reports a failure without a condition, such as `ceph.health`. */
function failedField(value: unknown, path: readonly string[]): readonly [string, string] | undefined {
  const key = path.findLast((one) => !/^\d+$/.test(one)) ?? '';
  if (typeof value === 'string')
    return /(phase|state|status|health)$/i.test(key) && failedValue.test(value) ? [path.join('.'), value] : undefined;
  if (typeof value !== 'object' || value === null || path.length > 3 || /condition|history|previous|last/i.test(key))
    return undefined;
  return Object.entries(value)
    .slice(0, 100)
    .map(([name, child]) => failedField(child, [...path, name]))
    .find(Boolean);
}

function fieldProblem(id: ObjectId, object: ApiObject): Problem | undefined {
  const [path, value = ''] = failedField(fieldsOf(object, 'status'), ['status']) ?? [];
  // The field may describe something that the resource only reports on, so this is never an error.
  return path === undefined
    ? undefined
    : objectProblem(id, object, {
        reason: value,
        effect: text(`has the ${path} ${value}`, `${path} 값이 ${value}입니다`),
        details: unknownCause,
      });
}

function severityOf(object: ApiObject, condition: NestedCondition, all: readonly NestedCondition[]): Severity {
  if (isIntended(object, condition)) return 'note';
  const isReady = all.some(
    ({ scope, type, status }) => scope === '' && /^(Ready|Available)$/.test(type) && status === 'True',
  );
  const isKnown = all.some(
    ({ type, reason, health }) =>
      health === 'failing' && (knownTypes.test(type) || /.Fail|Error/.test(`${type} ${reason}`)),
  );
  const isInProgress = progressReason.test(condition.reason) && !/Fail|Error|Exceeded/.test(condition.reason);
  return condition.health === 'unknown' || condition.isStale || isReady || isInProgress || !isKnown
    ? 'warning'
    : 'error';
}

const conditionText = ({ type, status, scope }: NestedCondition): string =>
  `${type}=${status}${scope && ` for ${scope}`}`;

const shownMax = 5;

/** Some controllers append to their conditions, so that only the latest one of each type is current. */
function currentConditions(object: ApiObject): readonly NestedCondition[] {
  const all = conditionsOf(object);
  const isLater = (a: NestedCondition, b: NestedCondition): boolean =>
    a.path === b.path && a.type === b.type && (a.lastTransitionTime ?? '') > (b.lastTransitionTime ?? '');
  return all.filter((one) => !all.some((other) => isLater(other, one)));
}

function conditionProblem(id: ObjectId, object: ApiObject, context: Context): Problem | undefined {
  const { kind, metadata } = object;
  const all = currentConditions(object);
  // The default conditions of a CRD have the epoch as their time.
  const sinceOf = ({ lastTransitionTime }: NestedCondition): number =>
    Math.max(timeOf(lastTransitionTime) ?? 0, timeOf(metadata.creationTimestamp) ?? 0);
  const bad = all.filter(
    (one) =>
      (one.health === 'failing' || one.health === 'unknown') &&
      (hasLasted(context, sinceOf(one)) || (one.health === 'failing' && finalTypes.test(one.type) && !one.isStale)),
  );
  // Summary conditions only repeat that a more specific one fails.
  const main = bad.find(({ type, health }) => health === 'failing' && !/^(Ready|Programmed)$/.test(type)) ?? bad[0];
  if (main === undefined) return undefined;
  const cause = gatewayCause(object, main, context);
  const shown = [main, ...bad.filter((one) => one !== main)].slice(0, shownMax);
  return {
    key: `condition/${id}`,
    workload: id,
    evidence: [id],
    ...summary(
      main.reason || main.type,
      `${kind} ${metadata.name} has ${conditionText(main)}`,
      `${kind} ${metadata.name}의 컨디션이 ${main.type}=${main.status}입니다${main.scope && `(${main.scope})`}`,
    ),
    severity: cause === undefined ? severityOf(object, main, all) : 'error',
    reasoning: joined(
      cause ??
        (main.message === '' ? text('Its controller gives no message.', '컨트롤러의 메시지가 없습니다.') : seeMessage),
      main.isStale &&
        text(
          'The condition describes an earlier generation of the object.',
          '이 컨디션은 오브젝트의 이전 세대에 대한 것입니다.',
        ),
    ),
    nextStep: describeCommand(id),
    message: shown.map((one) => `${conditionText(one)}: ${one.message || one.reason}`).join('\n'),
    since: sinceOf(main),
  };
}

/** The general rule for all other resources: reports a failing condition at any depth of an object's status. */
export function conditionProblems(context: Context, known: readonly Problem[]): readonly Problem[] {
  const explained = new Set(known.flatMap(({ evidence }) => evidence));
  return [...context.cluster.resources]
    .filter((resource) => !builtIn.has(resource))
    .flatMap((resource) => objectsOf<ApiObject>(context.cluster, resource))
    .filter(([id, { metadata }]) => metadata.deletionTimestamp === undefined && !explained.has(id))
    .flatMap(
      ([id, object]) =>
        conditionProblem(id, object, context) ??
        phaseProblem(id, object) ??
        fieldProblem(id, object) ??
        orphanedRoute(id, object, context) ??
        [],
    );
}
