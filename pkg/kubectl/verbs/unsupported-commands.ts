import type { Command } from '../command.ts';

export const absent = (summary: string, instead: string): Command => ({
  summary: `${summary} (not here)`,
  flags: {},
  instead,
});

export const plugin = absent('Provide utilities for interacting with plugins', 'run the plugin itself');
export const kuberc = absent('Manage kuberc configuration files', 'pass the flags yourself');
