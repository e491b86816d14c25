import type { ApiObject } from '../../client/resource.ts';
import { resourceName, type ObjectId } from '../../history/change.ts';
import { watchedResources } from '../../history/watched-resources.ts';
import { conditionsOf, type NestedCondition } from '../model/conditions.ts';
import { objectsOf } from '../model/model.ts';
import type { Severity } from '../model/severity.ts';
import { describeCommand } from './commands.ts';
import { gatewayCause, orphanedRoute } from './gateways.ts';
import { hasLasted, joined, summary, text, timeOf, type Context, type Problem } from './problem.ts';

/** The built-in resources have their own rules. */
const builtIn = new Set(watchedResources.map(resourceName));

const intendedReason = /Suspend|Paused|Hibernat|Stopped|ScaledTo|ScaledDown|Disabled|NoTraffic|Standby|Completed/;
const progressReason = /Progress|Pending|Creating|Provisioning|Reconciling|Updating|Upgrading|Initializing|Waiting/;

/** A controller sets these at once and for good, so there is nothing to wait for. */
const finalTypes = /^(Accepted|ResolvedRefs|Conflicted|PartiallyInvalid|Stalled)$/;

function isIntended(object: ApiObject, { reason }: NestedCondition): boolean {
  const { suspend, suspended, paused, replicas } = (object as { spec?: Record<string, unknown> | null }).spec ?? {};
  return suspend === true || suspended === true || paused === true || replicas === 0 || intendedReason.test(reason);
}

function severityOf(object: ApiObject, condition: NestedCondition, all: readonly NestedCondition[]): Severity {
  if (isIntended(object, condition)) return 'note';
  const isReady = all.some(({ scope, type, status }) => scope === '' && type === 'Ready' && status === 'True');
  const isInProgress = progressReason.test(condition.reason) && !/Fail|Error|Exceeded/.test(condition.reason);
  return condition.health === 'unknown' || condition.isStale || isReady || isInProgress ? 'warning' : 'error';
}

const conditionText = ({ type, status, scope }: NestedCondition): string =>
  `${type}=${status}${scope && ` for ${scope}`}`;

const shownMax = 5;

function conditionProblem(id: ObjectId, object: ApiObject, context: Context): Problem | undefined {
  const { kind, metadata } = object;
  const all = conditionsOf(object);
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
    ...summary(main.reason || main.type, `${kind} ${metadata.name} has ${conditionText(main)}`),
    severity: cause === undefined ? severityOf(object, main, all) : 'error',
    reasoning: joined(
      text(
        cause ??
          (main.message === '' ? 'Its controller gives no message.' : "Its controller's message has the details."),
      ),
      main.isStale && text('The condition describes an earlier generation of the object.'),
    ),
    nextStep: describeCommand(id),
    message: shown.map((one) => `${conditionText(one)}: ${one.message || one.reason}`).join('\n'),
    since: sinceOf(main),
  };
}

/** The general rule for all other resources: reports a failing condition at any depth of an object's status. */
export function conditionProblems(context: Context): readonly Problem[] {
  return [...context.cluster.resources]
    .filter((resource) => !builtIn.has(resource))
    .flatMap((resource) => objectsOf<ApiObject>(context.cluster, resource))
    .filter(([, { metadata }]) => metadata.deletionTimestamp === undefined)
    .flatMap(([id, object]) => conditionProblem(id, object, context) ?? orphanedRoute(id, object, context) ?? []);
}
