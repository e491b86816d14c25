import type { Pod } from '../../../generated/types/core-v1.ts';
import type { Text } from '../model/language.ts';
import type { Workload } from '../model/workloads.ts';
import { containersOf, type ContainerView } from '../rules/containers.ts';
import { joined, type Context, type Problem } from '../rules/problem.ts';
import { commandCause, shellSyntax } from './command-line.ts';
import { configFileCause } from './config-files.ts';
import { earlyExit, endlessInit } from './lifetime.ts';
import { brokenDependency, connectionCause } from './connections.ts';
import { credentialCause } from './credentials.ts';
import { hostLimitCause } from './host-limits.ts';
import { memoryCause } from './memory.ts';
import { mentionCause } from './mentions.ts';
import { originNote } from './origins.ts';
import { environmentCause, environmentOddities, outdatedConfiguration, unsharedVariables } from './environment.ts';
import { asGuess, causeText, firstCause, ifMistake, type Cause, type Failure, type Join } from './failure.ts';
import { fileCause } from './files.ts';
import { unmatchedSubPath } from './missing-files.ts';
import { mountsOf } from './mounts.ts';
import { permissionCause } from './permissions.ts';
import { privilegeCause, restrictions } from './privileges.ts';
import { rejectionCause } from './rejections.ts';
import { rootlessCause } from './rootless.ts';
import { absentValueCause, unsetInScript } from './script-variables.ts';
import { ownMistake } from './spec-mistakes.ts';
import { staticPodCause } from './static-pods.ts';
import { storageCause, volumeRoot } from './storage.ts';
import { tlsCause } from './tls.ts';
import { lastWords, symptomsOf, type Symptom } from './symptoms.ts';

/** A wrong value also breaks the lookup or the file access that uses it, so the environment comes first. */
const joins: readonly Join[] = [
  hostLimitCause,
  rootlessCause,
  staticPodCause,
  permissionCause,
  environmentCause,
  absentValueCause,
  commandCause,
  storageCause,
  privilegeCause,
  fileCause,
  configFileCause,
  memoryCause,
  credentialCause,
  tlsCause,
  connectionCause,
  rejectionCause,
];

export const joinedCause: Join = (symptom, failure) => firstCause(joins, (join) => join(symptom, failure));

/** Returns the log that belongs to a problem, or undefined if it is unknown. */
export function logOf(
  { pod, container, previousLog = false, reason }: Problem,
  { cluster, related }: Pick<Context, 'cluster' | 'related'>,
): readonly string[] | undefined {
  const object = pod === undefined ? undefined : (cluster.get(pod) as Pod | undefined);
  if (object === undefined || container === undefined) return undefined;
  const log = related.log(object, container, previousLog);
  // A crashing container may have been restarted since its status was read.
  if (log?.length !== 0 || previousLog || !reason.endsWith('CrashLoopBackOff')) return log;
  return related.log(object, container, true) ?? log;
}

const exitCodeOf = ({ status }: ContainerView): number | undefined =>
  (status.state?.terminated ?? status.lastState?.terminated)?.exitCode;

/** Returns a cause that the spec shows without any error message. */
function silentCause(problem: Problem, failure: Failure, symptoms: readonly Symptom[]): Cause | undefined {
  const { view } = failure;
  if (problem.key.startsWith('crash/') && exitCodeOf(view) === 0) return earlyExit(failure);
  const endless = endlessInit(failure, logOf(problem, failure.context) ?? []);
  if (endless !== undefined) return endless;
  const { handler } = failure;
  const syntax = handler && shellSyntax(handler.command, `\`${handler.field}\``);
  if (syntax !== undefined) return syntax;
  if (symptoms.some(({ line }) => /connect|reach/i.test(line))) return brokenDependency(failure);
  // A command that fails or waits without an error most likely does so at an address that it names. It may never use
  // those in its variables.
  const isMute = symptoms.every(({ line }) => problem.message.includes(line));
  const isWaiting = view.isInit && view.status.state?.running !== undefined && view.status.restartCount === 0;
  const isOwnFailure = isWaiting || (isMute && (handler !== undefined || problem.explains === 'symptom'));
  const mistake = isMute ? (ownMistake(failure) ?? ifMistake(unsetInScript(failure))) : undefined;

  const inCommand = isOwnFailure ? brokenDependency(failure, (_, { origin }) => origin === 'command') : undefined;
  // A server that responds with an error, or a command that fails without one, is explained by a clear mistake.
  const isUnexplained = isOwnFailure || /statuscode: 5/.test(problem.message);
  const indirect = mistake ?? (isUnexplained ? ifMistake(brokenDependency(failure)) : undefined);
  return inCommand ?? (indirect && { ...indirect, isIndirect: true }) ?? asGuess(brokenDependency(failure));
}

const odditiesMax = 3;

function odditiesOf(failure: Failure, symptoms: readonly Symptom[]): readonly Cause[] {
  return [
    ownMistake(failure),
    ...mountsOf(failure.view).map((mount) => unmatchedSubPath(mount, failure)),
    ...environmentOddities(failure),
    unsetInScript(failure),

    unsharedVariables(failure),
    outdatedConfiguration(failure),
    volumeRoot(symptoms, failure),
    symptoms.every(({ description }) => description === '') ? restrictions(failure) : undefined,
  ].filter((cause) => cause !== undefined);
}

function unknownCause(symptoms: readonly Symptom[], guesses: readonly Cause[], isClaimed: boolean): Text | undefined {
  const description = symptoms.find((symptom) => symptom.description !== '')?.description;
  const details = [...new Set(guesses.map((guess) => guess.details))].slice(0, odditiesMax);
  const sentences = [
    isClaimed && 'The cause is unknown.',
    description && `The error is ${description}.`,
    details.length > 0 && `Possibly related: ${details.join(' ')}`,
  ].filter(Boolean);
  return sentences.length === 0 ? undefined : causeText(sentences.join(' '));
}

/** Returns the confirmed cause of a failure, or else the best guess. */
function causeOf(problem: Problem, failure: Failure, symptoms: readonly Symptom[]): Cause | undefined {
  const { handler } = problem;
  const explain = (symptom: Symptom): Cause | undefined => {
    const own = handler !== undefined && problem.message.includes(symptom.line) ? { ...failure, handler } : failure;
    return joinedCause(symptom, own);
  };
  const mentioned = (): Cause | undefined => {
    const cause = firstCause([...symptoms.slice(0, 3), ...lastWords(logOf(problem, failure.context) ?? [])], (one) =>
      mentionCause(one, failure),
    );
    return cause && { ...cause, isIndirect: true };
  };
  const steps = [
    () => firstCause(symptoms, explain),
    () => silentCause(problem, { ...failure, handler }, symptoms),
    mentioned,
  ];
  return firstCause(steps, (step) => step());
}

function failureOf(problem: Problem, workload: Workload | undefined, context: Context): Failure | undefined {
  const pod = workload?.pods.find(({ id }) => id === problem.pod);
  const view = pod && containersOf(pod).find(({ spec }) => spec.name === problem.container);
  return workload && view && problem.explains && { workload, view, context };
}

/**
 * Looks for the cause of a container's failure: it extracts what the log and the message mention, and joins that with
 * the pod's spec and related objects. Only a cause that the cluster confirms becomes advice.
 */
export function explainFailure(problem: Problem, workload: Workload, context: Context): Problem {
  const failure = failureOf(problem, workload, context);
  if (failure === undefined) return problem;
  const log = logOf(problem, context);
  // The kubelet's own connection errors say nothing about the connections of the container.
  const message = /probe failed: (Get|dial|HTTP probe|timeout|command timed)/.test(problem.message)
    ? ''
    : problem.message;
  const symptoms = symptomsOf([...(log ?? []), ...context.related.redact(workload.namespace, message).split('\n')]);
  const cause = causeOf(problem, failure, symptoms);
  if (cause === undefined || cause.isGuess === true) {
    const origin = firstCause(symptoms, (symptom) => originNote(symptom, failure));
    const guesses = [...odditiesOf(failure, symptoms), cause, origin].filter((guess) => guess !== undefined);
    const isClaimed = log !== undefined && problem.explains === 'symptom';
    return { ...problem, reasoning: joined(problem.reasoning, unknownCause(symptoms, guesses, isClaimed)) };
  }
  return {
    ...problem,
    // A Job that retries stays less severe until it fails for good.
    severity: problem.key.startsWith('job/') || cause.isIndirect ? problem.severity : 'error',
    explains: undefined,
    reasoning: joined(causeText(cause.details), problem.reasoning),
    command: cause.command,
    // A rollback is no longer the only known way out.
    suggestion: cause.suggestion ?? (cause.command === undefined ? problem.command : undefined),
    evidence: [...problem.evidence, ...(cause.evidence ?? [])],
  };
}

/** Explains a log that was read after the rules ran, with the objects of the model alone. */
export function logHint(problem: Problem, lines: readonly string[], context: Context): Text | undefined {
  const failure = failureOf(
    problem,
    context.workloads.find(({ id }) => id === problem.workload),
    context,
  );
  const symptoms = symptomsOf(lines);
  const cause = failure && causeOf(problem, failure, symptoms);
  return cause === undefined || cause.isGuess
    ? unknownCause(symptoms, cause ? [cause] : [], false)
    : causeText(cause.details);
}
