import type { Condition } from '../../../generated/types/meta-v1.ts';

/** The condition types that this controller writes. Others belong to other controllers. */
const ownTypes = [
  'Accepted',
  'Programmed',
  'ResolvedRefs',
  'Conflicted',
  'PartiallyInvalid',
  'OverlappingTLSConfig',
  'InsecureFrontendValidationMode',
] as const;

export interface Finding {
  readonly type: (typeof ownTypes)[number];
  readonly status: boolean;
  readonly reason: string;
  readonly message?: string;
}

/**
 * Converts findings to conditions, keeping those of other controllers. A condition with an unchanged status keeps its
 * time.
 */
export function conditionsOf(
  findings: readonly Finding[],
  previous: readonly Condition[] | undefined,
  observedGeneration: number,
  now: string,
): readonly Condition[] {
  const written = findings.map(({ type, reason, message = '', ...finding }) => {
    const status = finding.status ? 'True' : 'False';
    const former = previous?.find((row) => row.type === type);
    const lastTransitionTime = former?.status === status ? former.lastTransitionTime : now;
    return { type, status, reason, message, observedGeneration, lastTransitionTime } as const;
  });
  return [...written, ...(previous ?? []).filter(({ type }) => !ownTypes.some((own) => own === type))];
}
