import { featureRows } from '../kube-apiserver/feature-options.ts';
import { loggingRows } from '../../pkg/base/flags/logging-flags.ts';
import type { OptionRow } from '../../pkg/base/options.ts';
import { accessRows } from '../kube-controller-manager/access.ts';

export const optionRows: readonly OptionRow[] = [
  {
    name: 'kubeconfig',
    type: 'string',
    description: "Kubeconfig for the API server. Defaults to the pod's service account.",
  },
  {
    name: 'config',
    type: 'string',
    description:
      'KubeSchedulerConfiguration file: profiles, back-off, kubeconfig and leader election. Unsupported fields are rejected.',
  },
  { name: 'bind-address', type: 'string', default: '0.0.0.0', description: 'Address of the HTTPS port.' },
  {
    name: 'secure-port',
    type: 'int',
    default: '10259',
    description: 'HTTPS port of /healthz, /metrics and /debug/why?pod=NAMESPACE/NAME.',
  },
  { name: 'tls-cert-file', type: 'string', description: 'Serving certificate; default: a self-signed one.' },
  { name: 'tls-private-key-file', type: 'string', description: 'Private key of the serving certificate.' },
  { name: 'leader-elect', type: 'bool', default: 'true', description: 'Schedule only while holding the Lease.' },
  {
    name: 'leader-elect-lease-duration',
    type: 'duration',
    default: '15s',
    description: 'Time after the last renewal before another instance may take over.',
  },
  {
    name: 'leader-elect-renew-deadline',
    type: 'duration',
    default: '10s',
    description: 'Time after which a leader that cannot renew the Lease steps down.',
  },
  {
    name: 'leader-elect-retry-period',
    type: 'duration',
    default: '2s',
    description: 'Interval between attempts to acquire the Lease or to retry a failed renewal.',
  },
  { name: 'leader-elect-resource-name', type: 'string', default: 'kube-scheduler', description: 'Name of the Lease.' },
  {
    name: 'leader-elect-resource-namespace',
    type: 'string',
    default: 'kube-system',
    description: 'Namespace of the Lease.',
  },
  ...featureRows,
  { name: 'v', type: 'int', default: '0', short: 'v', description: 'Log level; 4 or more for debugging.' },
  ...loggingRows,
  ...accessRows,
];
