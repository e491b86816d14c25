import { behaviorsWith } from '../../api/kinds/behaviors.ts';
import { localConfig } from '../../apiserver/local-config.ts';
import { functionOutgoing } from '../../apiserver/outgoing/function-outgoing.ts';
import type { VirtualClock } from '../../base/clock.ts';
import { keyPairErrors } from '../../base/key-pair.ts';
import { SystemRandom } from '../../base/random.ts';
import { Registry } from '../../base/registry.ts';
import type { CoreControlPlane, Snapshot } from '../../embedded/core-types.ts';
import { startCore } from '../../embedded/core.ts';
import { withoutUnneededWrites } from './unneeded-writes.ts';

/**
 * Those that make, move and end pods. Absent: what only time starts (CronJobs, the end of old Jobs), what writes
 * certificates and tokens, and EndpointSlices, since pods tell which Services are served.
 */
const controllers = [
  'daemonset-controller',
  'deployment-controller',
  'device-taint-eviction-controller',
  'disruption-controller',
  'ephemeral-volume-controller',
  'folder-provisioner-controller',
  'garbage-collector-controller',
  'horizontal-pod-autoscaler-controller',
  'job-controller',
  'namespace-controller',
  'node-lifecycle-controller',
  'persistentvolume-binder-controller',
  'persistentvolume-protection-controller',
  'persistentvolumeclaim-protection-controller',
  'pod-garbage-collector-controller',
  'replicaset-controller',
  'replicationcontroller-controller',
  'resourceclaim-controller',
  'resourcequota-controller',
  'serviceaccount-controller',
  'statefulset-controller',
  'taint-eviction-controller',
];

/**
 * A control plane that begins with these objects. It has no port, no certificates, and no way out. Controllers that are
 * idle are not started.
 */
export function startIsolatedControlPlane(
  from: Snapshot,
  clock: VirtualClock,
  idle: readonly string[],
): Promise<CoreControlPlane> {
  return startCore(
    { from, clock, controllers: controllers.filter((name) => !idle.includes(name)) },
    {
      config: { ...localConfig({ cert: '', key: '' }), hostname: 'what-if', port: 443 },
      random: new SystemRandom(),
      registry: new Registry(),
      outgoing: functionOutgoing(({ host }) => {
        throw new Error(`a what-if does not call ${host}`);
      }),
      // The authorities of clients with certificates: there are none.
      readText: (name) => (name === 'ca.crt' ? Promise.resolve('') : Promise.reject(new Error(`there is no ${name}`))),
      behaviors: behaviorsWith(keyPairErrors),
      controllerOptions: {},
      wrapControllerTransport: (server) => withoutUnneededWrites(server, idle.includes('deployment-controller')),
    },
  );
}
