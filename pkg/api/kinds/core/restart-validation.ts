/** Validation of a container's restart policy and its rules by exit code. */
import type { Container } from '../../../generated/types/core-v1.ts';
import type { FieldError } from '../../behavior.ts';
import { forbidden, notSupported, required, tooMany } from '../../field-errors.ts';
import type { PodOptions } from './pod-options.ts';

const policies = ['Always', 'Never', 'OnFailure'];
const rulesMax = 20;
const exitCodesMax = 255;

/** Validates the rules even when the policy is missing, except for init containers, as upstream does. */
export function restartErrors(
  container: Container,
  field: string,
  isInit: boolean,
  { allowsRestartAll }: PodOptions,
): readonly FieldError[] {
  const { restartPolicy: policy, restartPolicyRules: rules = [] } = container;
  if (isInit && policy === 'Always' && rules.length > 0 && !allowsRestartAll)
    return [
      forbidden(
        `${field}.restartPolicyRules`,
        'restartPolicyRules are not allowed for init containers with restart policy Always',
      ),
    ];
  const actions = allowsRestartAll ? ['Restart', 'RestartAllContainers'] : ['Restart'];
  const errors: FieldError[] = [];
  if (policy !== undefined && !policies.includes(policy))
    errors.push(notSupported(`${field}.restartPolicy`, policy, policies));
  if (policy === undefined && rules.length > 0) {
    errors.push(required(`${field}.restartPolicy`, 'must specify restartPolicy when restart rules are used'));
    if (isInit) return errors;
  }
  if (rules.length > rulesMax) errors.push(tooMany(`${field}.restartPolicyRules`, rules.length, rulesMax));
  rules.forEach(({ action = '', exitCodes }, index) => {
    const path = `${field}.restartPolicyRules[${String(index)}]`;
    if (!actions.includes(action)) errors.push(notSupported(`${path}.action`, action, actions));
    if (exitCodes === undefined) {
      errors.push(required(`${path}.exitCodes`, 'must be specified'));
      return;
    }
    const { operator = '', values = [] } = exitCodes;
    if (operator !== 'In' && operator !== 'NotIn')
      errors.push(notSupported(`${path}.exitCodes.operator`, operator, ['In', 'NotIn']));
    if (values.length > exitCodesMax) errors.push(tooMany(`${path}.exitCodes.values`, values.length, exitCodesMax));
  });
  return errors;
}
