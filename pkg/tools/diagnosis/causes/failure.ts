import type { ObjectId } from '../../history/change.ts';
import type { Text } from '../model/language.ts';
import type { Workload } from '../model/workloads.ts';
import type { ContainerView } from '../rules/containers.ts';
import type { Context, Handler } from '../rules/problem.ts';
import type { Symptom } from './symptoms.ts';

/** A container that does not work. */
export interface Failure {
  readonly workload: Workload;
  readonly view: ContainerView;
  readonly context: Context;
  /** Set if the error is the output of a probe or hook, not of the container's own command. */
  readonly handler?: Handler | undefined;
}

/** The field or object that explains a symptom. */
export interface Cause {
  /** What is wrong, followed by what to change. */
  readonly details: string;
  readonly command?: string | undefined;
  readonly suggestion?: string | undefined;
  readonly evidence?: readonly ObjectId[];
  /** True if the cluster allows this explanation, but does not confirm it. */
  readonly isGuess?: boolean;
  /** True if something is merely absent. That explains an error about it, but an optional feature looks the same. */
  readonly mayBeIntended?: boolean;
  /** True if no error points to this mistake, so it does not show that a slow start will fail. */
  readonly isIndirect?: boolean;
}

/** Causes quote and describe logs, and are not translated. The Korean text says so, and sets them apart. */
export const causeText = (details: string): Text => ({ en: details, ko: `[영문 분석: ${details}]` });

/** Returns the cause of a symptom, if the pod's spec or a related object has it. */
export type Join = (symptom: Symptom, failure: Failure) => Cause | undefined;

/** Returns the first confirmed cause for any of the items, or else the first guess. */
export function firstCause<T>(items: Iterable<T>, explain: (item: T) => Cause | undefined): Cause | undefined {
  let guess: Cause | undefined;
  for (const item of items) {
    const cause = explain(item);
    if (cause !== undefined && cause.isGuess !== true) return cause;
    guess ??= cause;
  }
  return guess;
}

export const asGuess = (cause: Cause | undefined): Cause | undefined => cause && { ...cause, isGuess: true };

/** Returns the command that failed. */
export const commandOf = ({ view: { spec }, handler }: Failure): readonly string[] =>
  handler?.command ?? [...(spec.command ?? []), ...(spec.args ?? [])];

/** Returns the UID that the pod's spec sets. If it is undefined, the image decides. */
export const userOf = ({ spec, pod }: ContainerView): number | undefined =>
  spec.securityContext?.runAsUser ?? pod.pod.spec?.securityContext?.runAsUser;

/** Returns the UID of the container's process, if the spec or the runtime reports it. */
export const effectiveUser = (view: ContainerView): number | undefined => userOf(view) ?? view.status.user?.linux?.uid;

/** Keeps a cause only if it is a mistake even without an error that mentions it. */
export const ifMistake = (cause: Cause | undefined): Cause | undefined =>
  cause?.isGuess || cause?.mayBeIntended ? undefined : cause;
