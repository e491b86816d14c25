import { acceptedRows } from '../../base/flags/accepted-flags.ts';
import type { OptionRow } from '../../base/options.ts';
import { featureRows } from '../../apiserver/flags/feature-options.ts';
import { servingRows } from '../../controller/flags/serving-options.ts';

export const optionRows: readonly OptionRow[] = [
  {
    name: 'config',
    type: 'string',
    description:
      'KubeSchedulerConfiguration file: profiles, back-off, kubeconfig and leader election. Unsupported fields are rejected.',
  },
  {
    name: 'pod-max-in-unschedulable-pods-duration',
    type: 'duration',
    default: '5m0s',
    description: 'Time after which an unschedulable pod is retried although nothing has changed.',
  },
  ...featureRows,
  ...servingRows('kube-scheduler', 10_259),
  ...acceptedRows({ refused: [['write-config-to', 'string', '', 'writing the defaults to a file is not supported']] }),
];
