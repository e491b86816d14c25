import type { IngressClass, IngressClassSpec } from '../../../generated/types/networking-v1.ts';
import { behaviorFor, type FieldError } from '../../behavior.ts';
import { age, columnsOf, nameOf, stringAt } from '../../columns.ts';
import { domainPath, forbidden, immutable, invalidAll, notSupported, required, tooLong } from '../../field-errors.ts';
import { checkDns1123Label } from '../../names.ts';
import { objectReferenceErrors } from './object-reference.ts';
import { setAbsent, strategy, mapMember } from '../../strategy.ts';
import { perFeatures } from '../../features/features.ts';

const controllerMax = 250;

function validate(object: IngressClass): readonly FieldError[] {
  const spec = object.spec;
  const controller = spec?.controller ?? '';
  const errors: FieldError[] = [];
  if (controller.length > controllerMax) errors.push(tooLong('spec.controller', controllerMax));
  errors.push(...domainPath('spec.controller', controller));
  return spec?.parameters === undefined ? errors : [...errors, ...parameterErrors(spec.parameters, 'spec.parameters')];
}

function parameterErrors(
  parameters: NonNullable<IngressClassSpec['parameters']>,
  field: string,
): readonly FieldError[] {
  const errors: FieldError[] = [...objectReferenceErrors(parameters, field)];
  const { scope, namespace } = parameters;
  if (scope === undefined) return [...errors, required(`${field}.scope`)];
  if (scope !== 'Cluster' && scope !== 'Namespace')
    return [...errors, notSupported(`${field}.scope`, scope, ['Cluster', 'Namespace'])];
  if (scope === 'Cluster')
    return namespace === undefined
      ? errors
      : [...errors, forbidden(`${field}.namespace`, "`parameters.scope` is set to 'Cluster'")];
  if (namespace === undefined)
    return [...errors, required(`${field}.namespace`, "`parameters.scope` is set to 'Namespace'")];
  return [...errors, ...invalidAll(`${field}.namespace`, namespace, checkDns1123Label(namespace))];
}

export const ingressClass = perFeatures((features) =>
  behaviorFor<IngressClass>({
    ...strategy({ generation: true }),
    generation: true,
    allowUnconditionalUpdate: true,
    defaults: (object) =>
      mapMember(object, 'spec', (spec) =>
        mapMember(spec, 'parameters', (parameters) => setAbsent(parameters, { scope: 'Cluster' })),
      ),
    validate,
    validateUpdate: (object, old) => [
      ...validate(object),
      ...immutable('spec.controller', stringAt(object, 'spec', 'controller'), stringAt(old, 'spec', 'controller')),
    ],
    columns: columnsOf('Name', 'Controller', 'Parameters', 'Age'),
    row: (object, nowMs) => {
      const { metadata, spec } = object;
      const { apiGroup, kind, name } = spec?.parameters ?? {};
      const target =
        spec?.parameters === undefined
          ? '<none>'
          : `${kind ?? ''}${apiGroup === undefined ? '' : `.${apiGroup}`}/${name ?? ''}`;
      const isDefault = metadata?.annotations?.['ingressclass.kubernetes.io/is-default-class'] === 'true';
      return {
        cells: [
          isDefault && features.atLeast('1.35') ? `${nameOf(object)} (default)` : nameOf(object),
          spec?.controller ?? '',
          target,
          age(object, nowMs),
        ],
      };
    },
  }),
);
