import { localControllers } from '../../pkg/addons/cloud/controllers.ts';
import { OptionError, type Options } from '../../pkg/base/options.ts';
import { controllers, selectControllers, type ControllerEntry } from '../../pkg/controller/registry.ts';
import { ingressActivator } from './ingress-activator.ts';

export function selectedControllers(options: Options): readonly ControllerEntry[] {
  const words = options.list('controllers');
  const cloud = options.string('cloud-provider');
  if (!['local', 'external', ''].includes(cloud))
    throw new OptionError(`--cloud-provider: use local or external, not "${cloud}"`);
  const ofCloud = cloud === 'local' ? localControllers : [];
  const all = [
    ...ofCloud.map((row): ControllerEntry => ({ ...row, make: () => row.make })),
    ...controllers,
    ingressActivator,
  ];
  const chosen = selectControllers(all, words.length === 0 ? ['*'] : words);
  return options.bool('enable-garbage-collector')
    ? chosen
    : chosen.filter(({ name }) => name !== 'garbage-collector-controller');
}
