import type { OptionRow } from '../../pkg/base/options.ts';
import { localControllers } from '../../pkg/addons/cloud/controllers.ts';
import { accessRows } from '../kube-controller-manager/access.ts';
import { optionRows as managerRows } from '../kube-controller-manager/options.ts';

/** Also the name of the Lease. */
export const componentName = 'cloud-controller-manager';
const shared =
  /^(kubeconfig|master|leader-elect.*|bind-address|secure-port|tls-cert-file|tls-private-key-file|v|vmodule|log.*)$/;
export const optionRows: readonly OptionRow[] = [
  {
    name: 'cloud-provider',
    type: 'string',
    default: 'local',
    description: 'Name of the cloud provider. The only one is local.',
  },
  {
    name: 'controllers',
    type: 'list',
    description: `Controllers to run: '*' selects all, 'name' selects one, '-name' excludes one. All: ${localControllers.map((row) => row.name).join(', ')}. Default: *.`,
  },
  ...managerRows
    .filter((row) => shared.test(row.name))
    .map((row): OptionRow => {
      if (row.name === 'secure-port') return { ...row, default: '10258' };
      return row.name === 'leader-elect-resource-name' ? { ...row, default: componentName } : row;
    }),
  ...accessRows,
];
