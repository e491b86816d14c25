import type { KubernetesVersion } from '../../../base/kubernetes-version.ts';
import { existsIn } from '../../../generated/versioned-schema.ts';
import type { JsonObject } from '../../../base/json.ts';
import type { CelType } from '../../../cel/types.ts';
import type {
  ExpressionWarning,
  RuleWithOperations,
  ValidatingAdmissionPolicy,
} from '../../../generated/types/admissionregistration-v1.ts';
import { kinds } from '../../../generated/schema.ts';
import { findType } from '../../codec/find-type.ts';
import { compileExpression, compileVariables, expressionEnvironment, type ExpressionScope } from './expressions.ts';
import { celTypeOf } from './kind-type.ts';
import { publishedKinds, type PublishedKind } from './published-kinds.ts';
import { isListed } from '../../list-search.ts';

const kindsMax = 10;

interface Checked {
  /** Formatted as group/version, Kind=KIND. */
  readonly name: string;
  readonly type: CelType;
}

/**
 * Returns type errors in a policy's expressions for the kinds that it matches. Expressions are validated without the
 * types of objects, so a misspelled field is found only here or when a request comes. Kinds of rules with wildcards are
 * not checked. `documents` has the OpenAPI v3 document of each of `customVersions`; kinds without one are not checked.
 */
export function typeCheck(
  { spec }: ValidatingAdmissionPolicy,
  documents: ReadonlyMap<string, JsonObject>,
  kubernetesVersion: KubernetesVersion,
): readonly ExpressionWarning[] {
  const published = new Map(
    [...documents].map(([version, document]) => [version, publishedKinds(document, kubernetesVersion)]),
  );
  const checked = kindsOf(spec?.matchConstraints?.resourceRules ?? [], published, kubernetesVersion);
  const { apiVersion = '', kind = '' } = spec?.paramKind ?? {};
  const params =
    typeOfKind(apiVersion, kind, kubernetesVersion) ??
    published.get(apiVersion)?.find((one) => one.kind === kind)?.type;
  const variables = (spec?.variables ?? []).map(({ name, expression }) => ({ name, expression }));
  const environments = checked.map(({ name, type }) => {
    const scope: ExpressionScope = {
      params: spec?.paramKind !== undefined,
      authorizer: true,
      types: { object: type, ...(params === undefined ? {} : { params }) },
    };
    return {
      name,
      environment: expressionEnvironment(
        variables.length === 0 ? scope : { ...scope, variables: compileVariables(variables, scope).type },
      ),
    };
  });
  return (spec?.validations ?? []).flatMap(({ expression, messageExpression = '' }, index) =>
    (
      [
        ['expression', expression],
        ['messageExpression', messageExpression],
      ] as const
    ).flatMap(([field, source]) => {
      const problems =
        source === ''
          ? []
          : environments.flatMap(({ name, environment }) => {
              const { fault } = compileExpression(source, environment);
              return fault === undefined ? [] : [`${name}: ${fault}\n`];
            });
      return problems.length === 0
        ? []
        : [{ fieldRef: `spec.validations[${String(index)}].${field}`, warning: problems.join('\n') }];
    }),
  );
}

/** Returns the group versions (GROUP/VERSION) that a policy names and that are not built in. */
export function customVersions({ spec }: ValidatingAdmissionPolicy): readonly string[] {
  const named = (spec?.matchConstraints?.resourceRules ?? []).flatMap(({ apiGroups = [], apiVersions = [] }) =>
    apiGroups.flatMap((group) => apiVersions.map((version) => `${group}/${version}`)),
  );
  const all = new Set([...named, spec?.paramKind?.apiVersion ?? '']);
  return [...all]
    .filter((name) => /^[^/*]+\/[^/*]+$/.test(name) && !kinds.some((row) => `${row.group}/${row.version}` === name))
    .slice(0, kindsMax);
}

function typeOfKind(apiVersion: string, kind: string, version: KubernetesVersion): CelType | undefined {
  const slash = apiVersion.indexOf('/');
  const found = findType(apiVersion.slice(0, Math.max(slash, 0)), apiVersion.slice(slash + 1), kind);
  return found === undefined || !existsIn(found.row, version) ? undefined : celTypeOf(found.name, version);
}

function kindsOf(
  rules: readonly RuleWithOperations[],
  published: ReadonlyMap<string, readonly PublishedKind[]>,
  kubernetesVersion: KubernetesVersion,
): readonly Checked[] {
  const found = new Map<string, Checked>();
  for (const { apiGroups = [], apiVersions = [], resources = [] } of rules) {
    if ([...apiGroups, ...apiVersions].some((name) => name.includes('*'))) continue;
    for (const { group, version, plural, kind } of kinds) {
      if (!apiGroups.includes(group) || !apiVersions.includes(version) || !resources.includes(plural)) continue;
      const name = `${group}/${version}, Kind=${kind}`;
      const type = typeOfKind(group === '' ? version : `${group}/${version}`, kind, kubernetesVersion);
      if (type !== undefined) found.set(name, { name, type });
    }
    for (const [groupVersion, those] of published) {
      const [group = '', version = ''] = groupVersion.split('/');
      if (!isListed(apiGroups, group) || !isListed(apiVersions, version)) continue;
      for (const { resource, kind, type } of those) {
        const name = `${groupVersion}, Kind=${kind}`;
        if (isListed(resources, resource) && type !== undefined) found.set(name, { name, type });
      }
    }
  }
  return [...found.values()].sort((a, b) => (a.name < b.name ? -1 : 1)).slice(0, kindsMax);
}
