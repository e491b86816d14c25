import type { Command } from '../command.ts';

export const absent = (summary: string, instead: string): Command => ({
  summary: `${summary} (not here)`,
  flags: {},
  instead,
});

export const kuberc = absent('Manage kuberc configuration files', 'edit ~/.kube/kuberc');
