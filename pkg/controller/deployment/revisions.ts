import { canonicalJson } from '../../api/hash.ts';

import type { Deployment, ReplicaSet } from '../../generated/types/apps-v1.ts';
import type { PodTemplateSpec } from '../../generated/types/core-v1.ts';
import { byCreation } from '../by-creation.ts';
import { wholeNumber } from '../integers.ts';
import { maxSurge } from './sizes.ts';

export const hashLabel = 'pod-template-hash';
export const revisionAnnotation = 'deployment.kubernetes.io/revision';
export const historyAnnotation = 'deployment.kubernetes.io/revision-history';
export const desiredAnnotation = 'deployment.kubernetes.io/desired-replicas';
export const maxAnnotation = 'deployment.kubernetes.io/max-replicas';
/** Annotations of a Deployment that are not copied to its ReplicaSets. */
const ownAnnotations = new Set([
  'kubectl.kubernetes.io/last-applied-configuration',
  revisionAnnotation,
  historyAnnotation,
  desiredAnnotation,
  maxAnnotation,
  'deprecated.deployment.rollback.to',
]);
const historyCharactersMax = 2000;

export type Annotations = Readonly<Record<string, string>>;

/** Compares two templates without the hash label. */
export function sameTemplate(a: PodTemplateSpec | undefined, b: PodTemplateSpec | undefined): boolean {
  return templateText(a) === templateText(b);
}

function templateText(template: PodTemplateSpec | undefined): string {
  const { [hashLabel]: _, ...labels } = template?.metadata?.labels ?? {};
  const { creationTimestamp: _created, ...metadata } = (template?.metadata ?? {}) as {
    readonly creationTimestamp?: unknown;
  };
  return canonicalJson({ ...template, metadata: { ...metadata, labels } });
}

/** Returns the ReplicaSet with the current template; the oldest when there are several. */
export function findNewReplicaSet(deployment: Deployment, sets: readonly ReplicaSet[]): ReplicaSet | undefined {
  return [...sets].sort(byCreation).find((set) => sameTemplate(set.spec.template, deployment.spec.template));
}

/**
 * Returns the revision of a ReplicaSet, 0 when it has none or an invalid one. It needs 64 bits: an adopted ReplicaSet
 * keeps the value of its annotation.
 */
export function revisionOf(set: ReplicaSet): bigint {
  return wholeNumber(set.metadata.annotations?.[revisionAnnotation], 64) ?? 0n;
}

export function nextRevision(old: readonly ReplicaSet[]): bigint {
  return old.map(revisionOf).reduce((most, revision) => (revision > most ? revision : most), 0n) + 1n;
}

/**
 * Returns the annotations for the current ReplicaSet: those of the Deployment, its revision, and the revisions it had
 * before.
 */
export function annotationsForNew(
  deployment: Deployment,
  current: Annotations,
  revision: bigint,
  exists: boolean,
): Annotations {
  const next: Record<string, string> = { ...current };
  for (const [name, value] of Object.entries(deployment.metadata.annotations ?? {})) {
    if (!ownAnnotations.has(name)) next[name] = value;
  }
  const before = current[revisionAnnotation];
  // A revision that is not a number was set by a user and is left unchanged.
  const known = (before ?? '') === '' ? 0n : wholeNumber(before, 64);
  if (known !== undefined && known < revision) {
    next[revisionAnnotation] = String(revision);
    if (exists && before !== undefined)
      next[historyAnnotation] = extendHistory(current[historyAnnotation] ?? '', before);
  }
  return exists ? next : { ...next, ...replicaAnnotations(deployment) };
}

function extendHistory(history: string, revision: string): string {
  const all =
    history === ''
      ? [revision]
      : history.split(',').includes(revision)
        ? history.split(',')
        : [...history.split(','), revision];
  while (all.length > 1 && all.join(',').length > historyCharactersMax) all.shift();
  return all.join(',');
}

/**
 * Returns the annotations that record the desired size at the time a ReplicaSet was resized: the basis of proportional
 * scaling.
 */
export function replicaAnnotations(deployment: Deployment): Annotations {
  const desired = deployment.spec.replicas ?? 1;
  return { [desiredAnnotation]: String(desired), [maxAnnotation]: String(desired + maxSurge(deployment)) };
}
