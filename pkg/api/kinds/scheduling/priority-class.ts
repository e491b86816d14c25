import type { PriorityClass } from '../../../generated/types/scheduling-v1.ts';
import { behaviorFor, type FieldError } from '../../behavior.ts';
import { age, columnsOf, nameOf } from '../../columns.ts';
import { forbidden, invalid, oneOf } from '../../field-errors.ts';
import { setAbsent, generationOf, strategy, withMetadata } from '../../strategy.ts';

/** Higher values are reserved for the two system classes. */
const userPriorityMax = 1_000_000_000;
const systemClasses: Readonly<Record<string, number>> = {
  'system-cluster-critical': 2_000_000_000,
  'system-node-critical': 2_000_001_000,
};

function validate(priority: PriorityClass): readonly FieldError[] {
  const name = nameOf(priority);
  const errors: FieldError[] = [];
  if (name.startsWith('system-')) {
    const value = Object.hasOwn(systemClasses, name) ? systemClasses[name] : undefined;
    const problem =
      value === undefined
        ? `${name} is not a known system priority class`
        : value !== priority.value
          ? `value of ${name} PriorityClass must be ${String(value)}`
          : priority.globalDefault === true
            ? `globalDefault of ${name} PriorityClass must be false`
            : undefined;
    if (problem !== undefined)
      errors.push(
        forbidden(
          'metadata.name',
          `priority class names with 'system-' prefix are reserved for system use only. error: ${problem}`,
        ),
      );
  } else if ((priority.value ?? 0) > userPriorityMax)
    errors.push(forbidden('value', `maximum allowed value of a user defined priority is ${String(userPriorityMax)}`));
  const { preemptionPolicy } = priority;
  return preemptionPolicy === undefined
    ? errors
    : [...errors, ...oneOf('preemptionPolicy', preemptionPolicy, ['PreemptLowerPriority', 'Never'])];
}

export const priorityClass = behaviorFor<PriorityClass>({
  ...strategy({ generation: true }),
  // The generation never changes.
  prepareForUpdate: (object, old) => withMetadata(object, { generation: generationOf(old) }),
  generation: true,
  allowUnconditionalUpdate: true,
  defaults: (object) => setAbsent(object, { preemptionPolicy: 'PreemptLowerPriority' }),
  validate,
  validateUpdate: (next, before) => {
    const errors: FieldError[] = [];
    if (next.value !== before.value) errors.push(forbidden('value', 'may not be changed in an update.'));
    if (next.preemptionPolicy !== before.preemptionPolicy)
      errors.push(invalid('preemptionPolicy', next.preemptionPolicy, 'field is immutable'));
    return errors;
  },
  columns: columnsOf('Name', 'Value:integer', 'Global-Default:boolean', 'Age', 'PreemptionPolicy'),
  row: (priority, nowMs) => {
    return {
      cells: [
        nameOf(priority),
        priority.value ?? 0,
        priority.globalDefault === true,
        age(priority, nowMs),
        priority.preemptionPolicy ?? 'PreemptLowerPriority',
      ],
    };
  },
});
