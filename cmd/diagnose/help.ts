import { severities } from '../../pkg/tools/diagnosis/model/severity.ts';

export const diagnoseDescription = `Explain why workloads, Services, Ingresses or nodes do not work. It reads any
cluster through your kubeconfig, and changes nothing. The exit code is 0 without
errors, 1 with errors, and 2 if the diagnosis could not run.`;

export const diagnoseFlags: readonly (readonly [string, string])[] = [
  ['-n, --namespace NAME', "Check one namespace (default: all, or the context's if that is forbidden)."],
  ['-A, --all-namespaces', 'Check all namespaces, and fail if that is forbidden.'],
  ['-o, --output FORMAT', 'Print as text or json.'],
  ['--fail-on SEVERITY', 'Exit with 1 from this severity up: error (default), warning or note.'],
  ['--grace DURATION', 'Give pods this long to start or terminate (default: 1m).'],
  ['--kubeconfig FILE', 'Read this file instead of $KUBECONFIG or ~/.kube/config.'],
  ['--context NAME', 'Use this context instead of the current one.'],
];

/** The values that shell completion offers. */
export const diagnoseFlagValues: Readonly<Record<string, readonly string[]>> = {
  output: ['text', 'json'],
  'fail-on': severities,
};

export const help = `Usage: coxswain diagnose [flags]

${diagnoseDescription}

Flags:
${diagnoseFlags.map(([syntax, description]) => `  ${syntax.padEnd(22)}${description}\n`).join('')}`;
