import type { SecretValues } from '../../history/secret-values.ts';
import type { Diagnosis, Finding } from './findings.ts';

function redactFinding(finding: Finding, secrets: SecretValues): Finding {
  const { object, namespace, pod, container, summary, explanation, message, log } = finding;
  // A Secret often has the name of a database or its host, which is also in the finding's heading.
  const names = [object, namespace, pod, container];
  const hideUnlessName = (value: string): string =>
    names.some((name) => name?.includes(value)) ? value : '[redacted]';
  return {
    ...finding,
    summary: secrets.redact(summary, hideUnlessName),
    explanation: secrets.redact(explanation, hideUnlessName),
    message: message && secrets.redact(message),
    log: log?.map((line) => secrets.redact(line)),
  };
}

/** A diagnosis reads only the Secrets that a failing pod refers to. This hides the values of others too. */
export function redactDiagnosis(diagnosis: Diagnosis, secrets: SecretValues): Diagnosis {
  return { ...diagnosis, findings: diagnosis.findings.map((finding) => redactFinding(finding, secrets)) };
}
