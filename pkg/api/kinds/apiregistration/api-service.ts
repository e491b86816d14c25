import type { JsonObject } from '../../../base/json.ts';
import type { APIService } from '../../../generated/types/apiregistration-v1.ts';
import { behaviorFor, type FieldError, at } from '../../behavior.ts';
import { tableOf } from '../../columns.ts';
import { invalid, invalidAll, notSupported, required } from '../../field-errors.ts';
import { findCondition } from '../../meta/conditions.ts';
import { checkDns1035Label, checkDns1123Subdomain, checkPortNumber } from '../../names.ts';
import { setAbsent, strategy, mapMember } from '../../strategy.ts';

function validate(object: APIService): readonly FieldError[] {
  const { spec } = object;
  const {
    group = '',
    version = '',
    groupPriorityMinimum = 0,
    versionPriority = 0,
    service,
    insecureSkipTLSVerify = false,
  } = spec ?? {};
  const errors: FieldError[] = [];
  const name = `${version}.${group}`;
  for (const field of ['generateName', 'name']) {
    const given = at(object, 'metadata', field) ?? name;
    if (given !== name)
      errors.push(
        invalid(`metadata.${field}`, given, `must be \`spec.version+"."+spec.group\`: ${JSON.stringify(name)}`),
      );
  }
  if (group === '') {
    if (version !== 'v1')
      errors.push(required('spec.group', 'only v1 may have an empty group and it better be legacy kube'));
  } else errors.push(...invalidAll('spec.group', group, checkDns1123Subdomain(group)));
  errors.push(...invalidAll('spec.version', version, checkDns1035Label(version)));
  if (groupPriorityMinimum <= 0 || groupPriorityMinimum > 20_000)
    errors.push(invalid('spec.groupPriorityMinimum', groupPriorityMinimum, 'must be positive and less than 20000'));
  if (versionPriority <= 0 || versionPriority > 1000)
    errors.push(invalid('spec.versionPriority', versionPriority, 'must be positive and less than 1000'));
  const bundle = spec?.caBundle;
  if (service === undefined) {
    if (bundle !== undefined)
      errors.push(
        invalid(
          'spec.caBundle',
          `${String(Buffer.byteLength(bundle, 'base64'))} bytes`,
          'local APIServices may not have a caBundle',
        ),
      );
    if (insecureSkipTLSVerify)
      errors.push(invalid('spec.insecureSkipTLSVerify', true, 'local APIServices may not have insecureSkipTLSVerify'));
    return errors;
  }
  if ((service.namespace ?? '') === '') errors.push(required('spec.service.namespace'));
  if ((service.name ?? '') === '') errors.push(required('spec.service.name'));
  for (const message of checkPortNumber(service.port ?? 443))
    errors.push(invalid('spec.service.port', service.port, `port is not valid: ${message}`));
  if (insecureSkipTLSVerify && bundle !== undefined)
    errors.push(invalid('spec.insecureSkipTLSVerify', true, 'may not be true if caBundle is present'));
  return errors;
}

const conditionStatusErrors = (status: string, index: number): readonly FieldError[] =>
  conditionStatuses.includes(status)
    ? []
    : [notSupported(`status.conditions[${String(index)}].status`, status, conditionStatuses)];
const conditionStatuses = ['True', 'False', 'Unknown'];

const base = strategy({ status: true, keepMetadata: true, initialStatus: {} });

/** The status of an API that this server itself serves. The registry sets the time of the condition. */
const localStatus: JsonObject = {
  conditions: [
    { type: 'Available', status: 'True', reason: 'Local', message: 'Local APIServices are always available' },
  ],
};

export const apiService = behaviorFor<APIService>({
  ...base,
  prepareForCreate: (object) => {
    const fresh = base.prepareForCreate?.(object) ?? object;
    return (fresh as APIService).spec?.service === undefined ? { ...fresh, status: localStatus } : fresh;
  },
  allowUnconditionalUpdate: false,
  defaults: (object) =>
    mapMember(object, 'spec', (spec) => mapMember(spec, 'service', (service) => setAbsent(service, { port: 443 }))),
  validate,
  validateUpdate: validate,
  validateStatusUpdate: (object) =>
    (object.status?.conditions ?? []).flatMap(({ status }, index) => conditionStatusErrors(status, index)),
  ...tableOf(['Service', 'Available'], (object) => {
    const { spec, status } = object as APIService;
    const available = findCondition(status?.conditions as never, 'Available') as
      | { readonly status: string; readonly reason?: string }
      | undefined;
    const reason = available?.reason ?? '';
    const word =
      available === undefined
        ? 'Unknown'
        : available.status === 'True' || reason === ''
          ? available.status
          : `${available.status} (${reason})`;
    return [spec?.service === undefined ? 'Local' : `${spec.service.namespace ?? ''}/${spec.service.name ?? ''}`, word];
  }),
});
