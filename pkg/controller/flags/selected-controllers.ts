import { localControllers } from '../../addons/cloud/controllers.ts';
import { OptionError, type Options } from '../../base/options.ts';
import { controllers, selectControllers, unimplementedControllers, type ControllerEntry } from '../registry.ts';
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

export function controllerHelp(): string {
  const names = (rows: readonly { readonly name: string }[]): string =>
    rows
      .map(({ name }) => name)
      .sort()
      .join(', ');
  return [
    `All controllers: ${names([...localControllers, ...controllers, ingressActivator])}`,
    `Disabled-by-default controllers: ${names(controllers.filter(({ onDemand }) => onDemand === true))}`,
    `Not implemented: ${unimplementedControllers.join(', ')}`,
  ].join('\n');
}
