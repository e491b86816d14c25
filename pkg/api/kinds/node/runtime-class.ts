import type { JsonObject } from '../../../base/json.ts';
import type { RuntimeClass } from '../../../generated/types/node-v1.ts';
import { behaviorFor, type FieldError } from '../../behavior.ts';
import { nodeLabelAdvice } from '../core/node-label-warnings.ts';
import { validateResources } from '../core/resources-validation.ts';
import { tolerationErrors } from '../core/scheduling-validation.ts';
import { duplicate, immutable, invalidAll, required } from '../../field-errors.ts';
import { checkDns1123Label } from '../../names.ts';
import { validateLabels } from '../../meta/validate.ts';
import { tableOf } from '../../columns.ts';
import { structValue } from '../../struct-text.ts';
import { sortedKeys } from '../../text.ts';
import { firstIndex } from '../../list-search.ts';

function validate(object: RuntimeClass): readonly FieldError[] {
  const { handler, overhead, scheduling } = object;
  const tolerations = scheduling?.tolerations ?? [];
  // Tolerations that differ only in tolerationSeconds are duplicates.
  const keys = tolerations.map(({ key = '', operator = '', value = '', effect = '' }) =>
    [key, operator, value, effect].join('\n'),
  );
  return [
    ...(handler === '' ? [required('handler')] : invalidAll('handler', handler, checkDns1123Label(handler))),
    ...(overhead?.podFixed === undefined ? [] : validateResources({ limits: overhead.podFixed }, 'overhead')),
    ...validateLabels('scheduling.nodeSelector', scheduling?.nodeSelector),
    ...tolerationErrors(tolerations, 'scheduling.tolerations'),
    ...tolerations.flatMap((toleration, index) =>
      firstIndex(keys, keys[index] ?? '') < index
        ? [
            duplicate(
              `scheduling.tolerations[${String(index)}]`,
              structValue('io.k8s.api.core.v1.Toleration', toleration as JsonObject),
            ),
          ]
        : [],
    ),
  ];
}

export const runtimeClass = behaviorFor<RuntimeClass>({
  allowUnconditionalUpdate: false,
  allowCreateOnUpdate: true,
  validate,
  warnings: (object) =>
    sortedKeys(object.scheduling?.nodeSelector ?? {}).flatMap((key) => {
      const advice = nodeLabelAdvice(key);
      return advice === undefined ? [] : [`scheduling.nodeSelector: ${advice}`];
    }),
  validateUpdate: (object, old) => [...validate(object), ...immutable('handler', object['handler'], old['handler'])],
  ...tableOf(['Handler'], (object) => [(object as RuntimeClass).handler]),
});
