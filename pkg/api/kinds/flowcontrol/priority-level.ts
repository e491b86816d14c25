import type { JsonObject } from '../../../base/json.ts';
import type {
  LimitedPriorityLevelConfiguration,
  PriorityLevelConfiguration,
  QueuingConfiguration,
} from '../../../generated/types/flowcontrol-v1.ts';
import { behaviorFor, type Cell, type FieldError } from '../../behavior.ts';
import { age, columnsOf, nameOf } from '../../columns.ts';
import { forbidden, invalid, notSupported, required } from '../../field-errors.ts';
import { metadataOf } from '../../meta/accessors.ts';
import { setAbsent, strategy, withMembers, mapMember } from '../../strategy.ts';
import { structValue } from '../../struct-text.ts';
import { flowControlStatusErrors } from './condition-errors.ts';
import { mandatoryLevels } from './mandatory.ts';
import { sameTyped } from '../../../base/same-json.ts';

const queuesMax = 10_000_000;
/** Shuffle sharding draws the queues of a flow from the bits of one hash. */
const hashBitsMax = 60;

function queuingErrors(queuing: QueuingConfiguration | undefined, field: string): readonly FieldError[] {
  const { queues = 0, handSize = 0, queueLengthLimit = 0 } = queuing ?? {};
  const errors: FieldError[] = [];
  if (queueLengthLimit <= 0) errors.push(invalid(`${field}.queueLengthLimit`, queueLengthLimit, 'must be positive'));
  if (queues <= 0) errors.push(invalid(`${field}.queues`, queues, 'must be positive'));
  else if (queues > queuesMax)
    errors.push(invalid(`${field}.queues`, queues, `must not be greater than ${String(queuesMax)}`));
  if (handSize <= 0) errors.push(invalid(`${field}.handSize`, handSize, 'must be positive'));
  else if (handSize > queues)
    errors.push(invalid(`${field}.handSize`, handSize, `should not be greater than queues (${String(queues)})`));
  else {
    const bits = Math.ceil(Math.log2(queues) * handSize);
    if (bits > hashBitsMax)
      errors.push(
        invalid(
          `${field}.handSize`,
          handSize,
          `required entropy bits of deckSize ${String(queues)} and handSize ${String(handSize)} should not be greater than ${String(hashBitsMax)}`,
        ),
      );
  }
  return errors;
}

function limitedErrors(limited: LimitedPriorityLevelConfiguration, field: string): readonly FieldError[] {
  const errors: FieldError[] = [];
  errors.push(...shareErrors(limited.nominalConcurrencyShares, field));
  const type: string = limited.limitResponse?.type ?? '';
  if (type === 'Reject') {
    if (limited.limitResponse?.queuing !== undefined)
      errors.push(
        forbidden(`${field}.limitResponse.queuing`, 'must be nil if limited.limitResponse.type is not Limited'),
      );
  } else if (type === 'Queue') {
    if (limited.limitResponse?.queuing === undefined)
      errors.push(
        required(`${field}.limitResponse.queuing`, 'must not be empty if limited.limitResponse.type is Limited'),
      );
    else errors.push(...queuingErrors(limited.limitResponse.queuing, `${field}.limitResponse.queuing`));
  } else errors.push(notSupported(`${field}.limitResponse.type`, type, ['Queue', 'Reject']));
  errors.push(...lendableErrors(limited.lendablePercent, field));
  const borrowing = limited.borrowingLimitPercent;
  if (borrowing !== undefined && borrowing < 0)
    errors.push(invalid(`${field}.borrowingLimitPercent`, borrowing, 'if specified, must be a non-negative integer'));
  return errors;
}

function lendableErrors(percent: number | undefined, field: string): readonly FieldError[] {
  return percent !== undefined && (percent < 0 || percent > 100)
    ? [invalid(`${field}.lendablePercent`, percent, 'must be between 0 and 100, inclusive')]
    : [];
}

const shareErrors = (shares: number | undefined, field: string): readonly FieldError[] =>
  shares !== undefined && shares < 0
    ? [invalid(`${field}.nominalConcurrencyShares`, shares, 'must be a non-negative integer')]
    : [];

const zeroSharesKey = 'flowcontrol.k8s.io/preserve-zero-concurrency-shares';

function mandatoryErrors(object: JsonObject): readonly FieldError[] {
  const [name, spec] = [nameOf(object), (object['spec'] ?? {}) as JsonObject];
  const fixed = mandatoryLevels.get(name);
  const compared = name === 'exempt' ? withMembers(spec, { exempt: undefined }) : spec;
  if (fixed === undefined || sameTyped(compared, fixed)) return [];
  return [
    invalid(
      'spec',
      structValue('io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationSpec', spec),
      `spec of '${name}' ${name === 'exempt' ? "except the 'spec.exempt' field " : ''}must equal the fixed value`,
    ),
  ];
}

const exemptMessage = "must be 'Exempt' if and only if `name` is 'exempt'";

function validate(object: PriorityLevelConfiguration): readonly FieldError[] {
  const { spec } = object;
  const type: string = spec?.type ?? '';
  const exempt = nameOf(object) === 'exempt';
  const errors: FieldError[] = [];
  if (Object.hasOwn((metadataOf(object)['annotations'] ?? {}) as JsonObject, zeroSharesKey))
    errors.push(forbidden('metadata.annotations', `annotation '${zeroSharesKey}' is forbidden`));
  if (exempt !== (type === 'Exempt') && (exempt || type === 'Exempt'))
    errors.push(invalid('spec.type', type, exemptMessage));
  if (type === 'Exempt') {
    if (spec?.limited !== undefined) errors.push(forbidden('spec.limited', 'must be nil if the type is not Limited'));
    errors.push(
      ...shareErrors(spec?.exempt?.nominalConcurrencyShares, 'spec.exempt'),
      ...lendableErrors(spec?.exempt?.lendablePercent, 'spec.exempt'),
    );
  } else if (type === 'Limited') {
    if (spec?.exempt !== undefined) errors.push(forbidden('spec.exempt', 'must be nil if the type is Limited'));
    if (spec?.limited === undefined) errors.push(required('spec.limited', 'must not be empty when type is Limited'));
    else errors.push(...limitedErrors(spec.limited, 'spec.limited'));
  } else errors.push(notSupported('spec.type', type, ['Exempt', 'Limited']));
  return [...errors, ...mandatoryErrors(object), ...flowControlStatusErrors(object)];
}

function defaults(object: JsonObject): JsonObject {
  return mapMember(object, 'spec', (spec) => {
    const limited = mapMember(spec, 'limited', (own) =>
      mapMember(setAbsent(own, { nominalConcurrencyShares: 30, lendablePercent: 0 }), 'limitResponse', (response) =>
        mapMember(response, 'queuing', (queuing) => {
          const positive = (name: string, value: number): JsonObject =>
            ((queuing[name] ?? 0) as number) === 0 ? { [name]: value } : {};
          return {
            ...queuing,
            ...positive('queues', 64),
            ...positive('handSize', 8),
            ...positive('queueLengthLimit', 50),
          };
        }),
      ),
    );
    return spec['type'] === 'Exempt'
      ? mapMember(setAbsent(limited, { exempt: {} }), 'exempt', (exempt) =>
          setAbsent(exempt, { nominalConcurrencyShares: 0, lendablePercent: 0 }),
        )
      : limited;
  });
}

export const priorityLevelConfiguration = behaviorFor<PriorityLevelConfiguration>({
  ...strategy({ generation: true, status: true, keepMetadata: true, initialStatus: {} }),
  generation: true,
  allowUnconditionalUpdate: true,
  defaults,
  validate,
  validateUpdate: validate,
  validateStatusUpdate: flowControlStatusErrors,
  columns: columnsOf('Name', 'Type', 'NominalConcurrencyShares', 'Queues', 'HandSize', 'QueueLengthLimit', 'Age'),
  row: (object, nowMs) => {
    const { spec } = object;
    const limited = spec?.limited;
    const queuing = limited?.limitResponse?.queuing;
    const values: readonly Cell[] = [
      limited?.nominalConcurrencyShares ?? '<none>',
      queuing?.queues ?? '<none>',
      queuing?.handSize ?? '<none>',
      queuing?.queueLengthLimit ?? '<none>',
    ];
    return { cells: [nameOf(object), spec?.type ?? '', ...values, age(object, nowMs)] };
  },
});
