/** Validation of a ResourceClaim's spec, also in templates. Errors have the fields of v1 in every version. */
import type { JsonObject } from '../../../base/json.ts';
import type { FieldError } from '../../behavior.ts';
import { numberAt, stringAt } from '../../columns.ts';
import { invalid, invalidAll, notSupported, oneOf, optionalOneOf, required } from '../../field-errors.ts';
import type { Features } from '../../features/features.ts';
import { checkDns1123Subdomain, checkLabelKey, checkLabelValue } from '../../names.ts';
import {
  configurationErrors,
  labelErrors,
  listErrors,
  listMax,
  objectsOf,
  qualifiedNameErrors,
  stringsOf,
} from './checks.ts';
import { selectorErrors } from './device-selectors.ts';

const alternativesMax = 8;
export const taintEffects = ['NoExecute', 'NoSchedule', 'None'];

/** The names of requests, each with the names of its alternatives. Both are written as `r` and `r/a`. */
export type RequestNames = ReadonlyMap<string, ReadonlySet<string>>;

export function requestNamesOf(devices: JsonObject | undefined): RequestNames {
  return new Map(
    objectsOf(devices?.['requests']).map((request) => [
      stringAt(request, 'name'),
      new Set(objectsOf(request['firstAvailable']).map((sub) => stringAt(sub, 'name'))),
    ]),
  );
}

/** Returns the exact request, which v1beta1 has inline. */
function exactOf(request: JsonObject): JsonObject | undefined {
  const { name: _, firstAvailable: _list, exactly, ...inline } = request;
  return exactly !== undefined ? (exactly as JsonObject) : inline['deviceClassName'] === undefined ? undefined : inline;
}

export function claimSpecErrors(
  spec: JsonObject | undefined,
  field: string,
  features: Features,
): readonly FieldError[] {
  const devices = (spec?.['devices'] ?? {}) as JsonObject;
  const path = `${field}.devices`;
  const requests = objectsOf(devices['requests']);
  const names = requestNamesOf(devices);
  const named = (list: JsonObject, at: string): readonly FieldError[] =>
    listErrors(
      stringsOf(list['requests']),
      `${at}.requests`,
      listMax,
      (name, place) => requestNameErrors(name, place, names),
      (name) => name,
    );
  return [
    ...listErrors(
      requests,
      `${path}.requests`,
      listMax,
      (request, at) => requestErrors(request, at, features),
      (request) => stringAt(request, 'name'),
    ),
    ...listErrors(objectsOf(devices['constraints']), `${path}.constraints`, listMax, (constraint, at) => [
      ...named(constraint, at),
      ...constraintErrors(constraint, at),
    ]),
    ...listErrors(objectsOf(devices['config']), `${path}.config`, listMax, (config, at) => [
      ...named(config, at),
      ...configurationErrors(config, at),
    ]),
  ];
}

function requestErrors(request: JsonObject, field: string, features: Features): readonly FieldError[] {
  const alternatives = objectsOf(request['firstAvailable']);
  const exact = exactOf(request);
  const name = labelErrors(stringAt(request, 'name'), `${field}.name`);
  if (alternatives.length > 0 && exact !== undefined)
    return [
      ...name,
      invalid(field, null, 'exactly one of `exactly` or `firstAvailable` is required, but multiple fields are set'),
    ];
  if (exact !== undefined) return [...name, ...exactErrors(exact, `${field}.exactly`, features)];
  if (alternatives.length === 0)
    return [...name, required(field, 'exactly one of `exactly` or `firstAvailable` is required')];
  return [
    ...name,
    ...listErrors(
      alternatives,
      `${field}.firstAvailable`,
      alternativesMax,
      (sub, at) => [...labelErrors(stringAt(sub, 'name'), `${at}.name`), ...exactErrors(sub, at, features)],
      (sub) => stringAt(sub, 'name'),
    ),
  ];
}

function exactErrors(request: JsonObject, field: string, features: Features): readonly FieldError[] {
  const [className, mode, count] = [
    stringAt(request, 'deviceClassName'),
    stringAt(request, 'allocationMode'),
    numberAt(request, 'count'),
  ];
  const errors: FieldError[] =
    className === ''
      ? [required(`${field}.deviceClassName`)]
      : [...invalidAll(`${field}.deviceClassName`, className, checkDns1123Subdomain(className))];
  errors.push(...selectorErrors(request['selectors'], `${field}.selectors`, features));
  if (mode === 'All') {
    if (count !== 0)
      errors.push(invalid(`${field}.count`, count, "must not be specified when allocationMode is 'All'"));
  } else if (mode === 'ExactCount') {
    if (count <= 0) errors.push(invalid(`${field}.count`, count, 'must be greater than zero'));
  } else errors.push(notSupported(`${field}.allocationMode`, mode, ['All', 'ExactCount']));
  return [
    ...errors,
    ...objectsOf(request['tolerations']).flatMap((toleration, index) =>
      deviceTolerationErrors(toleration, `${field}.tolerations[${String(index)}]`),
    ),
  ];
}

export function deviceTolerationErrors(toleration: JsonObject, field: string): readonly FieldError[] {
  const [key, operator, value, effect] = ['key', 'operator', 'value', 'effect'].map((name) =>
    stringAt(toleration, name),
  );
  return [
    ...(key === '' ? [] : invalidAll(`${field}.key`, key, checkLabelKey(key ?? ''))),
    ...oneOf(`${field}.operator`, operator, ['Equal', 'Exists']),
    ...(operator === 'Exists' && value !== ''
      ? [invalid(`${field}.value`, value, 'must be empty for operator `Exists`')]
      : []),
    ...(operator === 'Equal' ? invalidAll(`${field}.value`, value, checkLabelValue(value ?? '')) : []),
    ...(effect === '' ? [] : optionalOneOf(`${field}.effect`, effect, taintEffects)),
  ];
}

function constraintErrors(constraint: JsonObject, field: string): readonly FieldError[] {
  const key = (['matchAttribute', 'distinctAttribute'] as const).find((name) => constraint[name] !== undefined);
  if (key === undefined)
    return [
      required(
        field,
        'exactly one of "matchAttribute" or "distinctAttribute" is required, but multiple fields are set',
      ),
    ];
  const name = stringAt(constraint, key);
  return [
    ...qualifiedNameErrors(name, `${field}.${key}`),
    ...(name.includes('/')
      ? []
      : [invalid(`${field}.${key}`, name, 'a fully qualified name must be a domain and a name separated by a slash')]),
  ];
}

const unknownRequest =
  "must be the name of a request in the claim or the name of a request and a subrequest separated by '/'";

export function requestNameErrors(name: string, field: string, names: RequestNames): readonly FieldError[] {
  const [first = '', second, ...rest] = name.split('/');
  if (rest.length > 0) return [invalid(field, name, unknownRequest)];
  const known = names.has(first) && (second === undefined || names.get(first)?.has(second) === true);
  return [
    ...name.split('/').flatMap((part) => labelErrors(part, field)),
    ...(known ? [] : [invalid(field, name, unknownRequest)]),
  ];
}
