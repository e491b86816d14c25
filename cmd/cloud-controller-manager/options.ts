import type { OptionRow } from '../../pkg/base/options.ts';
import { localControllers } from '../../pkg/addons/cloud/controllers.ts';
import { servingRows } from '../../pkg/controller/flags/serving-options.ts';

/** Also the name of the Lease. */
export const componentName = 'cloud-controller-manager';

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
  ...servingRows(componentName, 10_258),
];
