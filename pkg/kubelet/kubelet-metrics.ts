import { featureMetrics } from '../api/features/feature-metrics.ts';
import { isPodTerminal } from '../api/pod.ts';
import { reading, tally, type Instrument, type Reading } from '../base/metrics/instruments.ts';
import { createRegistry } from '../base/metrics/metrics.ts';
import type { Registry } from '../base/metrics/registry.ts';
import type { Kubelet } from './kubelet.ts';
import { volumePluginName } from './contracts/instruments.ts';
import { lastShutdown } from './shutdown/shutdown-manager.ts';
import { volumeGauges } from './volumes/volume-gauges.ts';
import type { ClaimUsage } from './volumes/volume-usage.ts';

/** The metrics of /metrics, with upstream's names if they exist there. */
export function kubeletMetrics(kubelet: Kubelet, claims: () => Promise<readonly ClaimUsage[]>): Registry {
  const registry = createRegistry(featureMetrics(kubelet.deps.settings.features), kubelet.deps.metricsFormat);
  const one = (labels: Reading['labels']) => (): readonly Reading[] => [{ labels, value: 1 }];
  const containers = (): readonly string[] =>
    kubelet.parts.cache
      .all()
      .flatMap((pod) => pod.containers)
      .map(({ state }) => state.replace('CONTAINER_', '').toLowerCase());
  registry.register(
    gauge(
      'kubelet_running_pods',
      'Number of pods with a running sandbox.',
      () =>
        kubelet.parts.cache.all().filter(({ sandboxes }) => sandboxes.some(({ state }) => state === 'SANDBOX_READY'))
          .length,
    ),
    gauge('kubelet_running_containers', 'Number of containers, by state.', () =>
      tally(containers(), (state) => ({ container_state: state })),
    ),
    gauge('kubelet_desired_pods', 'Number of pods in all sources.', () => kubelet.parts.workers.desiredPods().length),
    // A kubelet whose configuration has an error does not start.
    gauge('kubelet_node_config_error', 'Whether the configuration has an error.', () => 0),
    gauge('volume_manager_total_volumes', 'Volumes that pods need, and those that are set up, by plugin.', () =>
      volumeCounts(kubelet),
    ),
    gauge('kubelet_node_name', 'Name of this node.', one({ node: kubelet.deps.identity.name })),
    gauge('kubelet_evictions', 'Cumulative number of pod evictions, by eviction signal or exceeded limit.', () =>
      [...kubelet.parts.guard.evictions.counts].map(([signal, value]) => ({
        labels: { eviction_signal: signal },
        value,
      })),
    ),
    ...(['start', 'end'] as const).map((which) =>
      gauge(
        `kubelet_graceful_shutdown_${which}_time_seconds`,
        `Unix time at which the last graceful node shutdown ${which === 'start' ? 'started' : 'ended'}, or 0 if there was none.`,
        async () => (await lastShutdown(kubelet.deps.rootDir))[which],
      ),
    ),
    ...volumeGauges(claims),
  );
  const { cgroups } = kubelet.parts;
  if (kubelet.deps.settings.memoryQos !== undefined)
    registry.register(
      gauge(
        'kubelet_memory_qos_node_memory_min_bytes',
        'Memory of Guaranteed pods that is protected with memory.min, in bytes.',
        () => cgroups.protection.memoryMinBytes,
      ),
      gauge(
        'kubelet_memory_qos_node_memory_low_bytes',
        'Memory of Burstable pods that is protected with memory.low, in bytes.',
        () => cgroups.protection.memoryLowBytes,
      ),
    );
  const { podCertificates } = kubelet.parts.certificates;
  if (podCertificates !== undefined)
    registry.register(
      gauge('kubelet_podcertificate_states', 'Number of podCertificate volume sources, by signer and state.', () =>
        tally(
          podCertificates.states().map(({ signer, state }) => `${signer} ${state}`),
          (pair) => {
            const [signer = '', state = ''] = pair.split(' ');
            return { signer_name: signer, state };
          },
        ),
      ),
    );
  return registry;
}

function volumeCounts({ parts }: Kubelet): readonly Reading[] {
  const needed = parts.workers
    .pods()
    .filter((pod) => !isPodTerminal(pod))
    .flatMap((pod) => parts.volumes.states(pod));
  const count = (volumes: typeof needed, state: string): readonly Reading[] =>
    tally(
      volumes.map(({ volume }) => volumePluginName(volume)),
      (plugin) => ({ plugin_name: plugin, state }),
    );
  return [
    ...count(needed, 'desired_state_of_world'),
    ...count(
      needed.filter(({ isReady }) => isReady),
      'actual_state_of_world',
    ),
  ];
}

function gauge(name: string, help: string, read: Parameters<typeof reading>[3]): Instrument {
  return reading('gauge', name, help, read);
}
