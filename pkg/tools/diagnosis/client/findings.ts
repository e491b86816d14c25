import { severities, type Severity } from '../model/severity.ts';
import { shortenLine } from './condense-log.ts';

/** One cause of a failure in a cluster. */
export interface Finding {
  /** An `error` does not work, a `warning` is probably a mistake, and a `note` is usually intended. */
  readonly severity: Severity;
  /** The Kubernetes term for the problem, such as `CrashLoopBackOff`. */
  readonly reason: string;
  /** The affected object, such as `deployments.apps/web`. */
  readonly object: string;
  /** Absent for a cluster-scoped object. */
  readonly namespace?: string | undefined;
  /** A pod that shows the problem. */
  readonly pod?: string | undefined;
  readonly container?: string | undefined;
  /** The reason followed by a short explanation. */
  readonly summary: string;
  readonly explanation: string;
  /** The message of the component that reported the problem. */
  readonly message?: string | undefined;
  /** The last distinct lines of the container's log. Absent if there is no container, or its log cannot be read. */
  readonly log?: readonly string[] | undefined;
  /** A command that is certain to remove the cause. */
  readonly fix?: string | undefined;
  /** A command that may be the fix, depending on your intent. It may contain a `<PLACEHOLDER>`. */
  readonly possibleFix?: string | undefined;
  /** A read-only command that shows more. */
  readonly nextStep?: string | undefined;
  /** When the problem began, in RFC 3339 format. */
  readonly since?: string | undefined;
}

export interface Diagnosis {
  /** The namespace that was checked. Absent if all namespaces were. */
  readonly namespace?: string | undefined;
  readonly findings: readonly Finding[];
  /** The resources that were not checked, because they could not be listed. */
  readonly unchecked: readonly string[];
  /** The number of pods that are starting or terminating, and not yet overdue. */
  readonly pendingPods: number;
  /** The number of findings that an annotation silences. */
  readonly silenced?: number;
}

const unicodeEscape = (character: string): string =>
  character.replace(/[^]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);

/** Escapes control and format characters except tabs and newlines, so that cluster data cannot control a terminal. */
export const escapeControls = (text: string): string =>
  text.replace(/(?![\t\n])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, unicodeEscape);

const labelWidth = 16;
const valueMax = 2000;

/** Formats a labeled field. Continuation lines are indented, so that they cannot pass for another field. */
function field(label: string, value: string | undefined): readonly string[] {
  if (!value) return [];
  return value.split('\n').map((line, index) => {
    const shown = line.length > valueMax ? `${line.slice(0, valueMax)}...` : line;
    return (index === 0 ? `  ${label}:` : '').padEnd(labelWidth) + shown;
  });
}

function formatFinding(finding: Finding): string {
  const { object, namespace, summary, container, log } = finding;
  const heading = `${object}${namespace === undefined ? '' : ` (namespace ${namespace})`}: ${summary}`;
  return [
    heading.replaceAll('\n', ' '),
    ...field('Severity', finding.severity),
    ...field('Details', finding.explanation),
    ...field('Pod', finding.pod),
    ...field('Message', finding.message),
    ...field(
      'Log',
      container &&
        (log === undefined
          ? '(unavailable)'
          : log.map((line) => shortenLine(escapeControls(line))).join('\n') || '(empty)'),
    ),
    ...field('Fix', finding.fix),
    ...field('Possible fix', finding.possibleFix),
    ...field('Next step', finding.nextStep),
  ].join('\n');
}

const count = (number: number, noun: string): string => `${number} ${noun}${number === 1 ? '' : 's'}`;

/** Formats a diagnosis as `coxswain diagnose` prints it. */
export function formatDiagnosis({ namespace, findings, unchecked, pendingPods, silenced = 0 }: Diagnosis): string {
  const scope = namespace === undefined ? 'the cluster' : `namespace ${namespace}`;
  const counts = severities.flatMap((severity) => {
    const { length } = findings.filter((finding) => finding.severity === severity);
    return length === 0 ? [] : [count(length, severity)];
  });
  const footer = [
    findings.length === 0 ? `No problems found in ${scope}.` : `Found ${counts.join(', ')} in ${scope}.`,
    ...(silenced === 0 ? [] : [`Silenced by annotations: ${count(silenced, 'finding')}.`]),
    ...(pendingPods === 0
      ? []
      : [`Still starting or terminating: ${count(pendingPods, 'pod')}. Check again in a minute.`]),
    ...(unchecked.length === 0 ? [] : [`Not checked, because you cannot list them: ${unchecked.join(', ')}.`]),
  ];
  return escapeControls(`${[...findings.map(formatFinding), footer.join('\n')].join('\n\n')}\n`);
}

/** Formats a diagnosis as JSON. JSON.stringify alone leaves C1 controls and bidirectional overrides unescaped. */
export const diagnosisJson = (diagnosis: Diagnosis): string =>
  `${escapeControls(JSON.stringify(diagnosis, undefined, 2))}\n`;
