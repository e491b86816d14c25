import { SecretValues } from '../../history/secret-values.ts';
import type { Finding } from './findings.ts';
import { redactDiagnosis } from './redact-diagnosis.ts';

test('hides values in the text of a finding, and keeps its names and commands usable', () => {
  const secrets = new SecretValues();
  secrets.add('postgres');
  secrets.add('hunter2');
  const findingWith = (user: string, password: string): Finding => ({
    severity: 'error',
    reason: 'CrashLoopBackOff',
    object: 'statefulsets.apps/postgres',
    summary: 'CrashLoopBackOff: postgres exits',
    explanation: `Possibly related: ${password}`,
    message: `no login with ${password}`,
    log: [`${user} has ${password}`],
    nextStep: 'kubectl logs postgres-0',
  });
  const diagnosis = { findings: [findingWith('postgres', 'hunter2')], unchecked: [], pendingPods: 0 };
  expect(redactDiagnosis(diagnosis, secrets).findings).toEqual([findingWith('[redacted]', '[redacted]')]);
});
