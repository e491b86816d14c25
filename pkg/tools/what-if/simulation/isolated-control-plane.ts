import { behaviorsWith } from '../../../api/kinds/behaviors.ts';
import { localConfig } from '../../../apiserver/local-config.ts';
import { functionOutgoing } from '../../../apiserver/outgoing/function-outgoing.ts';
import type { VirtualClock } from '../../../base/clock.ts';
import { keyPairErrors } from '../../../base/crypto/key-pair.ts';
import { SystemRandom } from '../../../base/random.ts';
import { Registry } from '../../../base/metrics/registry.ts';
import type { CoreControlPlane, Snapshot } from '../../../libraries/embedded/core-types.ts';
import { startCore } from '../../../libraries/embedded/core.ts';
import { withoutUnneededWrites } from './unneeded-writes.ts';

/**
 * The controllers that create, move and delete pods. Omitted are those driven only by time (CronJobs, Job TTLs), those
 * for certificates and tokens, and the EndpointSlice controller, since endpoints are derived from pods.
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
 * Starts a control plane with these objects and without the `idle` controllers. It has no port, certificates or
 * outgoing connections.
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
        throw new Error(`what-if does not connect to ${host}`);
      }),
      // The client CA bundle is empty, because no client uses a certificate.
      readText: (name) =>
        name === 'ca.crt' ? Promise.resolve('') : Promise.reject(new Error(`file ${name} not found`)),
      behaviors: behaviorsWith(keyPairErrors),
      controllerOptions: {},
      wrapControllerTransport: (server) => withoutUnneededWrites(server, idle.includes('deployment-controller')),
    },
  );
}
