import { parseLabelSelector } from '../../../api/selectors/parse-label-selector.ts';
import { errorMessage } from '../../../base/errors.ts';
import type { ClusterZoneOptions } from '../cluster/cluster-zone.ts';
import { argumentsOf, durationArgument, noArguments, numberArgument, readBlockOptions, zoneList } from './arguments.ts';
import type { Line } from './blocks.ts';
import { CorefileError } from './corefile-error.ts';

/** Selects a cluster and the objects to watch. Equal values share one set of informers. */
export interface ClusterSource {
  /** undefined: the cluster that this process runs in. */
  readonly kubeconfig: { readonly file: string; readonly context?: string } | undefined;
  readonly labels: string;
  readonly namespaceLabels: string;
  readonly watchEndpoints: boolean;
  readonly watchPods: boolean;
}

export interface KubernetesOptions extends ClusterZoneOptions {
  readonly source: ClusterSource;
  /** Maximum time that the server waits at start for the initial lists before it answers queries. */
  readonly startupTimeoutMs: number;
}

const ttlMax = 3600;
const defaults = { ttl: 5, startupTimeoutMs: 5000 } as const;

export function kubernetesOptions(line: Line, blockZones: readonly string[]): KubernetesOptions {
  const zones = zoneList(line, line.args, blockZones);
  if (zones.every((zone) => /(^|\.)(in-addr|ip6)\.arpa$/.test(zone)))
    throw new CorefileError(
      line,
      'kubernetes needs a zone that is not a reverse zone, for example "kubernetes cluster.local in-addr.arpa"',
    );
  let options: KubernetesOptions = {
    zones,
    pods: 'disabled',
    endpointPodNames: false,
    ttl: defaults.ttl,
    namespaces: [],
    ignoreEmptyServices: false,
    fallthrough: [],
    startupTimeoutMs: defaults.startupTimeoutMs,
    source: { kubeconfig: undefined, labels: '', namespaceLabels: '', watchEndpoints: true, watchPods: false },
  };
  const set = (change: Partial<KubernetesOptions>): void => {
    options = { ...options, ...change };
  };
  const from = (change: Partial<ClusterSource>): void => set({ source: { ...options.source, ...change } });
  readBlockOptions(line, {
    pods: (option) => {
      const [mode = ''] = argumentsOf(option, 1, 1, 'pods disabled|insecure|verified');
      if (mode !== 'disabled' && mode !== 'insecure' && mode !== 'verified')
        throw new CorefileError(option, `"pods ${mode}": the mode must be disabled, insecure or verified`);
      set({ pods: mode });
      from({ watchPods: mode === 'verified' });
    },
    endpoint_pod_names: (option) => {
      noArguments(option);
      set({ endpointPodNames: true });
    },
    ttl: (option) => set({ ttl: numberArgument(option, argumentsOf(option, 1, 1, 'ttl SECONDS')[0] ?? '', 0, ttlMax) }),
    namespaces: (option) =>
      set({ namespaces: [...options.namespaces, ...argumentsOf(option, 1, Infinity, 'namespaces NAMESPACE...')] }),
    labels: (option) => from({ labels: selector(option) }),
    namespace_labels: (option) => from({ namespaceLabels: selector(option) }),
    noendpoints: (option) => {
      noArguments(option);
      from({ watchEndpoints: false });
    },
    fallthrough: (option) => set({ fallthrough: zoneList(option, option.args, ['']) }),
    ignore: (option) => {
      if (argumentsOf(option, 1, 1, 'ignore empty_service')[0] !== 'empty_service')
        throw new CorefileError(option, 'ignore supports only "ignore empty_service"');
      set({ ignoreEmptyServices: true });
    },
    kubeconfig: (option) => {
      const [file = '', context] = argumentsOf(option, 1, 2, 'kubeconfig FILE [CONTEXT]');
      from({ kubeconfig: { file, ...(context !== undefined && { context }) } });
    },
    startup_timeout: (option) =>
      set({
        startupTimeoutMs: durationArgument(option, argumentsOf(option, 1, 1, 'startup_timeout DURATION')[0] ?? ''),
      }),
  });
  if (options.namespaces.length > 0 && options.source.namespaceLabels !== '')
    throw new CorefileError(line, 'namespaces and namespace_labels cannot be used together; remove one');
  return options;
}

function selector(option: Line): string {
  const text = argumentsOf(option, 1, Infinity, `${option.name} SELECTOR`).join(' ');
  try {
    parseLabelSelector(text);
  } catch (cause) {
    throw new CorefileError(option, `"${text}" is not a label selector: ${errorMessage(cause)}`, { cause });
  }
  return text;
}
