import { recordedFacts } from '../../pkg/base/testing/recorded.ts';
import type { OptionRow } from '../../pkg/base/options.ts';

/** A flag of an upstream program, with the name of its type as --help prints it. */
export interface UpstreamFlag {
  readonly name: string;
  readonly type?: string;
  readonly short?: string;
  readonly default?: string;
}

/** The flags that --help of 1.36 does not show: hidden ones, and those that only 1.34 or 1.37 has. */
const unlisted: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'kube-apiserver': {
    'apiserver-count': 'int',
    'audit-webhook-batch-initial-backoff': 'duration',
    'default-watch-cache-size': 'int',
    'kubelet-port': 'uint',
    'kubelet-read-only-port': 'uint',
  },
  'kube-controller-manager': {
    'allow-untagged-cloud': 'bool',
    'concurrent-disruption-syncs': 'int32',
    'node-sync-period': 'duration',
  },
  'kube-proxy': { 'healthz-port': 'int32', 'metrics-port': 'int32' },
  kubelet: { 'pod-infra-container-image': 'string' },
};

export function recordedFlags(component: string): readonly UpstreamFlag[] {
  const { flags } = recordedFacts<{ readonly flags: Readonly<Record<string, readonly UpstreamFlag[]>> }>('flags');
  return [
    ...(flags[component] ?? []),
    ...Object.entries(unlisted[component] ?? {}).map(([name, type]) => ({ name, type })),
  ];
}

/** Reads the output of --help of a Kubernetes component. */
export function flagsInHelp(help: string): readonly UpstreamFlag[] {
  return [...help.matchAll(/^ {2}(?:-(\w), | {4})--([\w-]+)(?: (\S+))?/gm)].map(
    ([, short, name = '', type = 'bool']) => ({
      name,
      type,
      ...(short !== undefined && { short }),
    }),
  );
}

/** Returns the types of `OptionRow` that read a value of this type as upstream does. */
function matchingTypes(type: string): readonly OptionRow['type'][] {
  // --seccomp-default prints a word of its description in the place of its type.
  if (type === 'bool' || type === 'RuntimeDefault') return ['bool'];
  if (/^(u?int(32|64)?|Level)$/.test(type)) return ['int'];
  if (/^float/.test(type)) return ['float'];
  if (type === 'duration') return ['duration'];
  return /^(string|ip|ipport|quantity|portRange|\w+Mode|\[\]v1.Taint)$/.test(type) ? ['string'] : ['list', 'map'];
}

/** Returns how a table differs from upstream's flags. */
export function flagDifferences(rows: readonly OptionRow[], upstream: readonly UpstreamFlag[]): readonly string[] {
  return upstream
    .filter(({ name }) => name !== 'help' && name !== 'version')
    .flatMap(({ name, type, short }) => {
      const row = rows.find((each) => each.name === name || each.formerName === name);
      if (row === undefined) return [`--${name} is missing`];
      if (short !== undefined && short !== row.short) return [`-${short} is missing`];
      return type === undefined || matchingTypes(type).includes(row.type)
        ? []
        : [`--${name} is ${row.type}, not ${type}`];
    });
}
