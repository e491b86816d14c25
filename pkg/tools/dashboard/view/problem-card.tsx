import type { Text } from '../../diagnosis/model/language.ts';
import type { Severity } from '../../diagnosis/model/severity.ts';
import type { Problem } from '../../diagnosis/problems.ts';
import { partsOf } from '../../history/change.ts';
import { kindName } from '../model/describe/kind-names.ts';
import type { Store } from './store.ts';

interface ProblemProps {
  readonly store: Store;
  readonly problem: Problem;
}

/** Errors have no label, because they are the usual case. */
export const severityLabels: Readonly<Partial<Record<Severity, Text>>> = {
  warning: { en: 'Warning', ko: '경고' },
  note: { en: 'Note', ko: '참고' },
};

/** Identifies the affected object. Names repeat across kinds and namespaces. */
export function ProblemSubject({ store, problem: { workload } }: ProblemProps) {
  const { resource, namespace, name } = partsOf(workload);
  const kind = store.t(kindName(resource, store.snapshot().diagnosed.get(workload)?.kind));
  return (
    <span class="problem-subject">
      <b>{name}</b> <small>{namespace === '' ? kind : `${kind} · ${namespace}`}</small>
    </span>
  );
}

export function problemText(store: Store, { severity, sentence }: Pick<Problem, 'severity' | 'sentence'>): string {
  const label = severityLabels[severity];
  return label === undefined ? store.t(sentence) : `${store.t(label)} · ${store.t(sentence)}`;
}

/** Opens a problem in the Problems view. */
export function ProblemCard({ store, problem, hasSubject }: ProblemProps & { readonly hasSubject: boolean }) {
  return (
    <button
      class="problem-card"
      data-severity={problem.severity}
      onClick={() => store.update({ view: 'problems', problem: problem.key, object: undefined })}
    >
      {hasSubject && <ProblemSubject store={store} problem={problem} />} {problemText(store, problem)}
    </button>
  );
}
