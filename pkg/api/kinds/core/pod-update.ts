/** Validation of updates of a pod, most of whose fields are immutable. */
import type { Affinity, Container, Pod, PodSpec, Toleration } from '../../../generated/types/core-v1.ts';
import type { FieldError } from '../../behavior.ts';
import { forbidden, invalid, required } from '../../field-errors.ts';
import { structDiff, structValue } from '../../struct-text.ts';
import { paddedImageErrors } from './pod-spec-validation.ts';
import { tolerationErrors } from './scheduling-validation.ts';
import { sameTyped } from '../../../base/same-json.ts';

const updateMessage =
  'pod updates may not change fields other than `spec.containers[*].image`,`spec.initContainers[*].image`,`spec.activeDeadlineSeconds`,`spec.tolerations` (only additions to existing tolerations),`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was previously negative)';

const withImagesOf = (
  list: readonly Container[] | undefined,
  before: readonly Container[] | undefined,
): readonly object[] | undefined =>
  list?.map((container, index) => ({ ...container, image: before?.[index]?.image ?? '' }));

export function validatePodUpdate(pod: Pod, old: Pod): readonly FieldError[] {
  const spec = pod.spec;
  const before = old.spec;
  const errors: FieldError[] = [];
  for (const list of ['containers', 'initContainers'] as const) {
    if ((spec[list] ?? []).length !== (before[list] ?? []).length)
      return [...errors, forbidden(`spec.${list}`, 'pod updates may not add or remove containers')];
    errors.push(...imageErrors(list, spec));
  }
  const deadline = deadlineErrors(spec, before);
  errors.push(...deadline);
  // A longer deadline ends the validation, a removed one does not, as in upstream.
  if (deadline.length > 0 && spec.activeDeadlineSeconds !== undefined) return errors;
  errors.push(
    ...(onlyAdds(spec.tolerations, before.tolerations)
      ? tolerationErrors(spec.tolerations, 'spec.tolerations')
      : [forbidden('spec.tolerations', 'existing toleration can not be modified except its tolerationSeconds')]),
  );
  errors.push(...gateErrors(spec, before), ...placementErrors(spec, before));
  const difference = structDiff('io.k8s.api.core.v1.PodSpec', before, withMutableParts(spec, before));
  if (difference !== '') errors.push(forbidden('spec', `${updateMessage}\n${difference}`));
  return errors;
}

/**
 * Returns the new spec with the mutable fields reset to their old values, so that any difference is forbidden. While
 * the pod has scheduling gates, its node placement is mutable too.
 */
function withMutableParts(spec: PodSpec, before: PodSpec): object {
  const gated = (before.schedulingGates ?? []).length > 0;
  const shortened = (before.terminationGracePeriodSeconds ?? 0) < 0 && spec.terminationGracePeriodSeconds === 1;
  return {
    ...spec,
    containers: withImagesOf(spec.containers, before.containers),
    initContainers: withImagesOf(spec.initContainers, before.initContainers),
    activeDeadlineSeconds: before.activeDeadlineSeconds,
    schedulingGates: before.schedulingGates,
    tolerations: before.tolerations,
    ...(shortened ? { terminationGracePeriodSeconds: before.terminationGracePeriodSeconds } : {}),
    ...(gated
      ? { nodeSelector: before.nodeSelector, affinity: withNodeAffinityOf(spec.affinity, before.affinity) }
      : {}),
  };
}

/** Returns the new affinity with the old node affinity, which is the only mutable part. */
function withNodeAffinityOf(next: Affinity | undefined, before: Affinity | undefined): Affinity | undefined {
  const node = before?.nodeAffinity;
  if (sameTyped(next?.nodeAffinity, node)) return next;
  if (next === undefined) return { nodeAffinity: node };
  if (before === undefined && next.podAffinity === undefined && next.podAntiAffinity === undefined) return undefined;
  const { nodeAffinity: _, ...rest } = next;
  return node === undefined ? rest : { ...rest, nodeAffinity: node };
}

/**
 * While the pod has scheduling gates, its placement may only be narrowed: terms may be added, but not removed or
 * changed.
 */
function placementErrors(spec: PodSpec, before: PodSpec): readonly FieldError[] {
  if ((before.schedulingGates ?? []).length === 0) return [];
  const errors: FieldError[] = [];
  const labels = spec.nodeSelector ?? {};
  if (Object.entries(before.nodeSelector ?? {}).some(([key, value]) => labels[key] !== value)) {
    errors.push(
      invalid(
        'spec.nodeSelector',
        spec.nodeSelector ?? null,
        'only additions to spec.nodeSelector are allowed (no mutations or deletions)',
      ),
    );
  }
  const required = 'requiredDuringSchedulingIgnoredDuringExecution';
  const field = `spec.affinity.nodeAffinity.${required}.nodeSelectorTerms`;
  const [terms, old] = [spec, before].map(
    ({ affinity }) => affinity?.nodeAffinity?.[required]?.nodeSelectorTerms ?? [],
  );
  const shown = (term: object | undefined): object => structValue('io.k8s.api.core.v1.NodeSelectorTerm', term);
  if (old === undefined || terms === undefined || old.length === 0) return errors;
  if (terms.length !== old.length)
    return [
      ...errors,
      invalid(
        field,
        terms.length === 0 ? null : terms.map(shown),
        'no additions/deletions to non-empty NodeSelectorTerms list are allowed',
      ),
    ];
  const begins = (list: readonly object[] = [], start: readonly object[] = []): boolean =>
    sameTyped(list.slice(0, start.length), start);
  old.forEach((term, index) => {
    const next = terms[index];
    const empty = (term.matchExpressions ?? []).length + (term.matchFields ?? []).length === 0;
    const grew = empty && (next?.matchExpressions ?? []).length + (next?.matchFields ?? []).length > 0;
    if (
      grew ||
      !begins(next?.matchExpressions, term.matchExpressions) ||
      !begins(next?.matchFields, term.matchFields)
    ) {
      errors.push(
        invalid(`${field}[${String(index)}]`, shown(next), 'only additions are allowed (no mutations or deletions)'),
      );
    }
  });
  return errors;
}

function imageErrors(list: 'containers' | 'initContainers', spec: PodSpec): readonly FieldError[] {
  return (spec[list] ?? []).flatMap((container, index) => {
    const field = `spec.${list}[${String(index)}]`;
    return [
      ...((container.image ?? '') === '' ? [required(`${field}.image`)] : []),
      ...paddedImageErrors(container, field),
    ];
  });
}

function deadlineErrors(spec: PodSpec, before: PodSpec): readonly FieldError[] {
  const field = 'spec.activeDeadlineSeconds';
  const next = spec.activeDeadlineSeconds;
  const old = before.activeDeadlineSeconds;
  if (next === undefined)
    return old === undefined ? [] : [invalid(field, null, 'must not update from a positive integer to nil value')];
  if (next < 0 || next > 2147483647) return [invalid(field, next, 'must be between 0 and 2147483647, inclusive')];
  return old !== undefined && next > old ? [invalid(field, next, 'must be less than or equal to previous value')] : [];
}

function gateErrors(spec: PodSpec, before: PodSpec): readonly FieldError[] {
  const known = new Set((before.schedulingGates ?? []).map((gate) => gate.name));
  return (spec.schedulingGates ?? []).flatMap((gate, index) =>
    known.has(gate.name)
      ? []
      : [
          forbidden(
            `spec.schedulingGates[${String(index)}].name`,
            `only deletion is allowed, but found new scheduling gate '${gate.name}'`,
          ),
        ],
  );
}

function onlyAdds(next: readonly Toleration[] | undefined, old: readonly Toleration[] | undefined): boolean {
  const identity = ({ key, operator, value, effect }: Toleration): string =>
    JSON.stringify([key, operator, value, effect].map((text) => text ?? ''));
  const kept = new Set(next?.map(identity));
  return (old ?? []).every((toleration) => kept.has(identity(toleration)));
}
