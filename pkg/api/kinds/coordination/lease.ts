import type { Lease } from '../../../generated/types/coordination-v1.ts';
import { behaviorFor, type FieldError } from '../../behavior.ts';
import { stringAt, tableOf } from '../../columns.ts';
import { forbidden, nonNegative, positive } from '../../field-errors.ts';
import { strategyErrors } from './election-strategy.ts';

const validate = (object: Lease): readonly FieldError[] => {
  const { leaseDurationSeconds, leaseTransitions, strategy, preferredHolder = '' } = object.spec ?? {};
  return [
    ...positive('spec.leaseDurationSeconds', leaseDurationSeconds),
    ...nonNegative('spec.leaseTransitions', leaseTransitions),
    ...(strategy === undefined ? [] : strategyErrors(strategy)),
    ...(preferredHolder !== '' && (strategy ?? '') === ''
      ? [forbidden('spec.preferredHolder', 'may only be specified if `strategy` is defined')]
      : []),
  ];
};

export const lease = behaviorFor<Lease>({
  allowCreateOnUpdate: true,
  allowUnconditionalUpdate: false,
  validate,
  validateUpdate: validate,
  ...tableOf(['Holder'], (object) => [stringAt(object, 'spec', 'holderIdentity')]),
});
