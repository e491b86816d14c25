import { at, type FieldError } from '../../api/behavior.ts';
import { forbidden, invalid, invalidAll, required } from '../../api/field-errors.ts';
import { checkLabelKey, checkLabelValue } from '../../api/names.ts';
import { formatFieldSelector, parseFieldSelector } from '../../api/selectors/field-selector.ts';
import { SelectorError } from '../../api/selectors/label-selector.ts';
import { parseLabelSelector } from '../../api/selectors/parse-label-selector.ts';
import { isJsonObject, jsonObjects, type JsonObject, textOrEmpty, textsOf } from '../../base/json.ts';
import type { RequestAttributes } from '../contracts/request-attributes.ts';
import type { User } from '../contracts/user.ts';
import { invalidObject } from '../contracts/api-error.ts';
import type { Features } from '../../api/features/features.ts';

const group = 'authorization.k8s.io';

/** Throws 422 with every error of a review. The message has an empty kind, as upstream's. */
export function checkReview(
  { metadata, spec: given }: JsonObject,
  rules: { readonly needsSubject: boolean; readonly namespace?: string },
  features: Features,
): void {
  const spec = isJsonObject(given) ? given : {};
  const errors: FieldError[] = [];
  const resource = spec['resourceAttributes'];
  const nonResource = shownPath(spec['nonResourceAttributes']);
  if ((resource === undefined) === (nonResource === undefined)) {
    const exactlyOne = 'exactly one of nonResourceAttributes or resourceAttributes must be specified';
    if (features.atLeast('1.37')) errors.push(invalid('spec', nonResource, exactlyOne));
    else if (resource === undefined) errors.push(invalid('spec.resourceAttributes', undefined, exactlyOne));
    else
      errors.push(
        invalid(
          'spec.nonResourceAttributes',
          nonResource,
          'cannot be specified in combination with resourceAttributes',
        ),
      );
  }
  if (rules.needsSubject && (spec['user'] ?? '') === '' && textsOf(spec['groups']).length === 0) {
    errors.push(invalid('spec.user', '', 'at least one of user or group must be specified'));
  }
  if (isJsonObject(resource)) {
    for (const field of ['fieldSelector', 'labelSelector'])
      errors.push(...checkSelector(resource[field], `spec.resourceAttributes.${field}`, field === 'labelSelector'));
  }
  const { namespace: _namespace, managedFields: _fields, ...more } = isJsonObject(metadata) ? metadata : {};
  if (Object.keys(more).length > 0)
    errors.push(
      invalid(
        'metadata',
        metadata,
        rules.namespace === undefined ? 'must be empty' : 'must be empty except for namespace',
      ),
    );
  if (rules.namespace !== undefined && isJsonObject(resource) && (resource['namespace'] ?? '') !== rules.namespace) {
    errors.push(
      invalid('spec.resourceAttributes.namespace', resource['namespace'] ?? '', 'must match metadata.namespace'),
    );
  }
  if (rules.namespace !== undefined && nonResource !== undefined)
    errors.push(invalid('spec.nonResourceAttributes', nonResource, 'disallowed on this kind of request'));
  if (errors.length > 0) throw invalidObject(group, '', '', errors);
}

/** Upstream's messages show the field names of its internal type. */
function shownPath(attributes: unknown): JsonObject | undefined {
  return isJsonObject(attributes)
    ? { Path: textOrEmpty(attributes['path']), Verb: textOrEmpty(attributes['verb']) }
    : undefined;
}

function checkSelector(selector: unknown, path: string, ofLabels: boolean): readonly FieldError[] {
  if (!isJsonObject(selector)) return [];
  const requirements = selector['requirements'];
  const list = jsonObjects(requirements);
  const raw = selector['rawSelector'] ?? '';
  return [
    ...(raw !== '' && list.length > 0
      ? [invalid(`${path}.rawSelector`, raw, 'may not specified at the same time as requirements')]
      : []),
    ...(raw === '' && list.length === 0
      ? [required(`${path}.requirements`, `when ${path} is specified, requirements or rawSelector is required`)]
      : []),
    ...list.flatMap((requirement, i) => checkRequirement(requirement, `${path}.requirements[${i}]`, ofLabels)),
  ];
}

/** Unknown operators are accepted: the request may come from a newer server. */
function checkRequirement(
  { key: given, operator, values: listed }: JsonObject,
  path: string,
  ofLabels: boolean,
): readonly FieldError[] {
  const key = textOrEmpty(given);
  const values = textsOf(listed);
  const counted =
    (operator === 'In' || operator === 'NotIn') && values.length === 0
      ? [required(`${path}.values`, "must be specified when `operator` is 'In' or 'NotIn'")]
      : (operator === 'Exists' || operator === 'DoesNotExist') && values.length > 0
        ? [forbidden(`${path}.values`, "may not be specified when `operator` is 'Exists' or 'DoesNotExist'")]
        : [];
  if (!ofLabels) return [...(key === '' ? [required(`${path}.key`, 'must be specified')] : []), ...counted];
  return [
    ...counted,
    ...invalidAll(`${path}.key`, key, checkLabelKey(key)),
    ...values.flatMap((value, i) => invalidAll(`${path}.values[${i}]`, value, checkLabelValue(value))),
  ];
}

/** Returns the attributes to authorize for a validated spec and a user. */
export function attributesFrom(spec: JsonObject, user: User): RequestAttributes {
  const resource = spec['resourceAttributes'];
  const text = (field: string): string => textOrEmpty(at(resource, field));
  if (!isJsonObject(resource)) {
    return {
      user,
      verb: textOrEmpty(at(spec, 'nonResourceAttributes', 'verb')),
      resourceRequest: false,
      path: textOrEmpty(at(spec, 'nonResourceAttributes', 'path')),
      group: '',
      version: '',
      resource: '',
      subresource: '',
      namespace: '',
      name: '',
    };
  }
  const fieldSelector = fieldSelectorText(resource['fieldSelector']);
  const labelSelector = labelSelectorText(resource['labelSelector']);
  return {
    user,
    verb: text('verb'),
    resourceRequest: true,
    path: '',
    group: text('group'),
    version: text('version') === '' ? '*' : text('version'),
    resource: text('resource'),
    subresource: text('subresource'),
    namespace: text('namespace'),
    name: text('name'),
    ...(fieldSelector === '' ? {} : { fieldSelector }),
    ...(labelSelector === '' ? {} : { labelSelector }),
  };
}

/** Returns the errors of selectors that could not be parsed. They are ignored in the decision. */
export function selectorProblems(spec: JsonObject): readonly string[] {
  return ['fieldSelector', 'labelSelector'].flatMap((field) => {
    const selector = at(spec, 'resourceAttributes', field);
    if (!isJsonObject(selector)) return [];
    const { read, unread } = countRead(selector, field === 'labelSelector');
    return unread === 0
      ? []
      : [`spec.resourceAttributes.${field} ${read > 0 ? 'partially ' : ''}ignored due to parse error`];
  });
}

function countRead(selector: JsonObject, ofLabels: boolean): { readonly read: number; readonly unread: number } {
  const raw = textOrEmpty(selector['rawSelector']);
  if (raw !== '') return isReadable(raw, ofLabels) ? { read: 1, unread: 0 } : { read: 0, unread: 1 };
  const requirements = selector['requirements'];
  const list = jsonObjects(requirements);
  const read = list.filter(({ operator, values }) =>
    ofLabels
      ? labelOperators.has(textOrEmpty(operator))
      : fieldOperators.has(textOrEmpty(operator)) && textsOf(values).length === 1,
  ).length;
  return { read, unread: list.length - read };
}

const fieldOperators: ReadonlySet<string> = new Set(['In', 'NotIn']);
const labelOperators: ReadonlySet<string> = new Set(['In', 'NotIn', 'Exists', 'DoesNotExist']);

function isReadable(raw: string, ofLabels: boolean): boolean {
  try {
    if (ofLabels) parseLabelSelector(raw);
    else parseFieldSelector(raw);
    return true;
  } catch (err) {
    if (!(err instanceof SelectorError)) throw err;
    return false;
  }
}

export function subjectOf(spec: JsonObject): User {
  const extra = isJsonObject(spec['extra']) ? spec['extra'] : {};
  return {
    name: textOrEmpty(spec['user']),
    uid: textOrEmpty(spec['uid']),
    groups: textsOf(spec['groups']),
    extra: Object.fromEntries(Object.entries(extra).map(([key, value]) => [key.toLowerCase(), textsOf(value)])),
  };
}

/** Like upstream, omits requirements that field selectors cannot express, which makes the check broader. */
function fieldSelectorText(selector: unknown): string {
  if (!isJsonObject(selector)) return '';
  const raw = textOrEmpty(selector['rawSelector']);
  if (raw !== '') return raw;
  return formatFieldSelector(
    jsonObjects(selector['requirements']).flatMap(({ key, operator, values: listed }) => {
      const [value, ...more] = textsOf(listed);
      if (value === undefined || more.length > 0 || !fieldOperators.has(textOrEmpty(operator))) return [];
      return [{ field: textOrEmpty(key), operator: operator === 'In' ? '=' : '!=', value }];
    }),
  );
}

function labelSelectorText(selector: unknown): string {
  if (!isJsonObject(selector)) return '';
  const raw = textOrEmpty(selector['rawSelector']);
  if (raw !== '') return raw;
  const requirements = selector['requirements'];
  return jsonObjects(requirements)
    .flatMap((requirement) => {
      const key = textOrEmpty(requirement['key']);
      const values = textsOf(requirement['values']);
      switch (requirement['operator']) {
        case 'In':
          return values.length === 1 ? `${key}=${values[0]}` : `${key} in (${values.join(',')})`;
        case 'NotIn':
          return values.length === 1 ? `${key}!=${values[0]}` : `${key} notin (${values.join(',')})`;
        case 'Exists':
          return key;
        case 'DoesNotExist':
          return `!${key}`;
        default:
          return [];
      }
    })
    .join(',');
}
