import type { JsonObject } from '../../../base/json.ts';
import type {
  FlowSchema,
  PolicyRulesWithSubjects,
  ServiceAccountSubject,
  Subject,
} from '../../../generated/types/flowcontrol-v1.ts';
import { behaviorFor, type FieldError } from '../../behavior.ts';
import { age, columnsOf, nameOf, numberAt } from '../../columns.ts';
import { forbidden, invalid, invalidAll, notSupported, required } from '../../field-errors.ts';
import { findCondition } from '../../meta/conditions.ts';
import { checkDns1123Label, checkDns1123Subdomain } from '../../names.ts';
import { setAbsent, strategy, mapMember } from '../../strategy.ts';
import { structValue } from '../../struct-text.ts';
import { compareUtf8 } from '../../../base/bytes.ts';
import { flowControlStatusErrors } from './condition-errors.ts';
import { mandatorySchemas } from './mandatory.ts';
import { sameTyped } from '../../../base/same-json.ts';

const precedenceMax = 10_000;

const subjectMembers = { ServiceAccount: 'serviceAccount', User: 'user', Group: 'group' } as const;

/** Requires exactly the field that belongs to the subject's kind. */
function subjectErrors(subject: Subject, field: string): readonly FieldError[] {
  const kind: string = subject.kind;
  if (!Object.hasOwn(subjectMembers, kind))
    return [notSupported(`${field}.kind`, kind, ['Group', 'ServiceAccount', 'User'])];
  const members = Object.entries(subjectMembers) as readonly (readonly [
    keyof typeof subjectMembers,
    'user' | 'group' | 'serviceAccount',
  ])[];
  return [...members.filter(([of]) => of === kind), ...members.filter(([of]) => of !== kind)].flatMap(
    ([of, member]) => {
      const path = `${field}.${member}`;
      const named = subject[member];
      if (of !== kind)
        return named === undefined ? [] : [forbidden(path, `${member} is forbidden when subject kind is not '${of}'`)];
      if (named === undefined) return [required(path, `${member} is required when subject kind is '${of}'`)];
      return subject.serviceAccount !== undefined && of === 'ServiceAccount'
        ? accountErrors(subject.serviceAccount, path)
        : named.name === ''
          ? [required(`${path}.name`)]
          : [];
    },
  );
}

function accountErrors({ name, namespace }: ServiceAccountSubject, field: string): readonly FieldError[] {
  return [
    ...(name === ''
      ? [required(`${field}.name`)]
      : name === '*'
        ? []
        : invalidAll(`${field}.name`, name, checkDns1123Subdomain(name))),
    ...(namespace === ''
      ? [required(`${field}.namespace`, 'must specify namespace for service account')]
      : invalidAll(`${field}.namespace`, namespace, checkDns1123Label(namespace))),
  ];
}

const verbs = ['create', 'delete', 'deletecollection', 'get', 'list', 'patch', 'proxy', 'update', 'watch'];

function wildcardErrors(list: readonly string[] | undefined, field: string, word: string): readonly FieldError[] {
  return (list ?? []).length > 1 && list?.includes('*') === true
    ? [invalid(field, list, `if '*' is present, must not specify other ${word}`)]
    : [];
}

function verbErrors(list: readonly string[] | undefined, field: string): readonly FieldError[] {
  if ((list ?? []).length === 0) return [required(field, 'verbs must contain at least one value')];
  if (list?.includes('*') === true) return wildcardErrors(list, field, 'verbs');
  return list?.every((verb) => verbs.includes(verb)) === true ? [] : [notSupported(field, list, verbs)];
}

/** Returns an error unless the string is a path, or a path prefix that ends with `/*`. */
function urlProblem(url: string): string | undefined {
  if (url === '') return 'must not be empty';
  if (url === '/') return undefined;
  if (!url.startsWith('/')) return 'must start with slash';
  if (url.includes(' ')) return 'must not contain white-space';
  if (url.includes('//')) return 'must not contain double slash';
  const stars = url.split('*').length - 1;
  return stars > 1 || (stars === 1 && !url.endsWith('/*')) ? 'wildcard can only do suffix matching' : undefined;
}

function ruleErrors(rule: PolicyRulesWithSubjects, field: string): readonly FieldError[] {
  const subjects = rule.subjects ?? [];
  const errors: FieldError[] =
    subjects.length === 0
      ? [required(`${field}.subjects`, 'subjects must contain at least one value')]
      : subjects.flatMap((subject, index) => subjectErrors(subject, `${field}.subjects[${String(index)}]`));
  const resources = rule.resourceRules ?? [];
  const others = rule.nonResourceRules ?? [];
  if (resources.length === 0 && others.length === 0)
    errors.push(required(field, 'at least one of resourceRules and nonResourceRules has to be non-empty'));
  resources.forEach((resource, index) => {
    const path = `${field}.resourceRules[${String(index)}]`;
    const namespaces = resource.namespaces ?? [];
    errors.push(...verbErrors(resource.verbs, `${path}.verbs`));
    if ((resource.apiGroups ?? []).length === 0)
      errors.push(required(`${path}.apiGroups`, 'resource rules must supply at least one api group'));
    errors.push(...wildcardErrors(resource.apiGroups, `${path}.apiGroups`, 'api groups'));
    if ((resource.resources ?? []).length === 0)
      errors.push(required(`${path}.resources`, 'resource rules must supply at least one resource'));
    errors.push(...wildcardErrors(resource.resources, `${path}.resources`, 'resources'));
    if (namespaces.length === 0 && resource.clusterScope !== true)
      errors.push(
        required(`${path}.namespaces`, 'resource rules that are not cluster scoped must supply at least one namespace'),
      );
    errors.push(...wildcardErrors(namespaces, `${path}.namespaces`, 'namespaces'));
    if (!namespaces.includes('*'))
      namespaces.forEach((name, place) =>
        errors.push(
          ...invalidAll(
            `${path}.namespaces[${String(place)}]`,
            name,
            checkDns1123Label(name).map(
              (message) => `each member of this list must be '*' or a DNS-1123 label; ${message}`,
            ),
          ),
        ),
      );
  });
  others.forEach((other, index) => {
    const path = `${field}.nonResourceRules[${String(index)}]`;
    errors.push(
      ...verbErrors(other.verbs, `${path}.verbs`),
      ...wildcardErrors(other.nonResourceURLs, `${path}.nonResourceURLs`, 'non-resource URLs'),
    );
    if ((other.nonResourceURLs ?? []).length === 0)
      errors.push(required(`${path}.nonResourceURLs`, 'nonResourceURLs must contain at least one value'));
    (other.nonResourceURLs ?? []).forEach((url, place) => {
      const wrong = (other.nonResourceURLs ?? []).includes('*') ? undefined : urlProblem(url);
      if (wrong !== undefined) errors.push(invalid(`${path}.nonResourceURLs[${String(place)}]`, url, wrong));
    });
  });
  return errors;
}

function validate(object: FlowSchema): readonly FieldError[] {
  const { spec } = object;
  const precedence = spec?.matchingPrecedence ?? 0;
  const level = spec?.priorityLevelConfiguration?.name ?? '';
  const errors: FieldError[] = [];
  if (precedence <= 0) errors.push(invalid('spec.matchingPrecedence', precedence, 'must be a positive value'));
  if (precedence > precedenceMax)
    errors.push(invalid('spec.matchingPrecedence', precedence, `must not be greater than ${String(precedenceMax)}`));
  if (precedence === 1 && nameOf(object) !== 'exempt')
    errors.push(
      invalid('spec.matchingPrecedence', precedence, "only the schema named 'exempt' may have matchingPrecedence 1"),
    );
  const method: string | undefined =
    spec?.distinguisherMethod === undefined ? undefined : (spec.distinguisherMethod.type ?? '');
  if (method !== undefined && method !== 'ByNamespace' && method !== 'ByUser')
    errors.push(notSupported('spec.distinguisherMethod.type', { Type: method }, ['ByNamespace', 'ByUser']));
  if (level === '') errors.push(required('spec.priorityLevelConfiguration.name', 'must reference a priority level'));
  else errors.push(...invalidAll('spec.priorityLevelConfiguration.name', level, checkDns1123Subdomain(level)));
  return [
    ...errors,
    ...(spec?.rules ?? []).flatMap((rule, index) => ruleErrors(rule, `spec.rules[${String(index)}]`)),
    ...mandatoryErrors(object),
    ...flowControlStatusErrors(object),
  ];
}

function mandatoryErrors(object: JsonObject): readonly FieldError[] {
  const [name, spec] = [nameOf(object), object['spec']];
  const fixed = mandatorySchemas.get(name);
  return fixed === undefined || sameTyped(spec, fixed)
    ? []
    : [
        invalid(
          'spec',
          structValue('io.k8s.api.flowcontrol.v1.FlowSchemaSpec', spec),
          `spec of '${name}' must equal the fixed value`,
        ),
      ];
}

export const flowSchema = behaviorFor<FlowSchema>({
  ...strategy({ generation: true, status: true, keepMetadata: true, initialStatus: {} }),
  generation: true,
  allowUnconditionalUpdate: true,
  defaults: (object) =>
    mapMember(object, 'spec', (spec) =>
      spec['matchingPrecedence'] === 0
        ? { ...spec, matchingPrecedence: 1000 }
        : setAbsent(spec, { matchingPrecedence: 1000 }),
    ),
  validate,
  validateUpdate: validate,
  validateStatusUpdate: flowControlStatusErrors,
  compareRows: (a, b) =>
    numberAt(a, 'spec', 'matchingPrecedence') - numberAt(b, 'spec', 'matchingPrecedence') ||
    compareUtf8(nameOf(a), nameOf(b)),
  columns: columnsOf('Name', 'PriorityLevel', 'MatchingPrecedence', 'DistinguisherMethod', 'Age', 'MissingPL'),
  row: (object, nowMs) => {
    const { spec, status } = object;
    const dangling = findCondition(status?.conditions as never, 'Dangling') as { readonly status: string } | undefined;
    return {
      cells: [
        nameOf(object),
        spec?.priorityLevelConfiguration.name ?? '',
        spec?.matchingPrecedence ?? 0,
        spec?.distinguisherMethod?.type ?? '<none>',
        age(object, nowMs),
        dangling?.status ?? '?',
      ],
    };
  },
});
