/** Validation of CustomResourceDefinitions, in upstream's order and with its messages. */
import { isJsonObject, type JsonObject, type JsonValue, textOrEmpty, textsOf } from '../../../base/json.ts';
import { sameJson } from '../../../base/same-json.ts';
import { at, type FieldError } from '../../behavior.ts';
import { immutable, invalid, oneOf, required } from '../../field-errors.ts';
import { checkDns1035Label, checkDns1123Subdomain } from '../../names.ts';
import { approvalErrors } from './approval.ts';
import { conversionErrors } from './conversion-errors.ts';
import { isEstablished, schemaOf, specOf, versionsOf } from './definition-parts.ts';
import { strictnessFor } from './earlier-definition.ts';
import { schemasBelow } from './structural-errors.ts';
import { sharedErrors, versionErrors } from './version-errors.ts';
import { displayVersions } from './version-shapes.ts';
import { isListed } from '../../list-search.ts';
import type { Sliced } from '../../../base/work.ts';
import type { RuleOptions } from '../../structural/rule-compiler.ts';

/** A stored spec stays valid, so a change of the metadata does not repeat the costly checks of its schemas. */
export function hasNewSpec(object: JsonObject, old: JsonObject | undefined): boolean {
  return old === undefined || !sameJson(specOf(object), specOf(old));
}

export function* definitionErrors(
  object: JsonObject,
  old: JsonObject | undefined,
  rules: RuleOptions,
): Sliced<readonly FieldError[]> {
  const spec = specOf(object);
  const expected = `${textOrEmpty(at(spec, 'names', 'plural'))}.${textOrEmpty(spec['group'])}`;
  const errors: FieldError[] = [];
  for (const field of old === undefined ? ['generateName', 'name'] : []) {
    const name = at(object, 'metadata', field) ?? expected;
    if (name !== expected) errors.push(invalid(`metadata.${field}`, name, 'must be spec.names.plural+"."+spec.group'));
  }
  errors.push(
    ...(hasNewSpec(object, old) ? yield* specErrors(object, old, rules) : []),
    ...(old === undefined ? [] : changeErrors(object, old)),
    ...definitionStatusErrors(object),
    ...storedVersionErrors(object),
    ...approvalErrors(object, old),
  );
  if (spec['preserveUnknownFields'] === true && (old === undefined || specOf(old)['preserveUnknownFields'] !== true)) {
    errors.push(
      invalid(
        'spec.preserveUnknownFields',
        true,
        'cannot set to true, set x-kubernetes-preserve-unknown-fields to true in spec.versions[*].schema instead',
      ),
    );
  }
  return errors;
}

function* specErrors(
  object: JsonObject,
  old: JsonObject | undefined,
  rules: RuleOptions,
): Sliced<readonly FieldError[]> {
  const spec = specOf(object);
  const versions = versionsOf(object);
  const before = old === undefined ? [] : versionsOf(old);
  const errors = [
    ...groupErrors(textOrEmpty(spec['group'])),
    ...oneOf('spec.scope', textOrEmpty(spec['scope']), ['Cluster', 'Namespaced']),
  ];
  const strictness = yield* strictnessFor(object, old, rules);
  yield;
  versions.forEach((version, index) => {
    if (schemaOf(version) !== undefined) return;
    const field = `spec.versions[${String(index)}].schema.openAPIV3Schema`;
    if (strictness.allSchemas) errors.push(required(field));
    else if (version['served'] === true && spec['preserveUnknownFields'] !== true)
      errors.push(required(field, 'because otherwise all fields are pruned'));
  });
  if (spec['preserveUnknownFields'] === true && versions.some((version) => hasDefaults(schemaOf(version))))
    errors.push(invalid('spec.preserveUnknownFields', true, 'must be false in order to use defaults in the schema'));
  errors.push(...(yield* versionErrors(versions, before, strictness)), ...versionListErrors(versions));
  for (const field of ['plural', 'singular', 'kind', 'listKind'])
    if (textOrEmpty(at(spec, 'names', field)) === '') errors.push(required(`spec.names.${field}`));
  return [
    ...errors,
    ...namesErrors(at(spec, 'names'), 'spec.names'),
    ...(yield* sharedErrors(versions, before, strictness)),
    ...conversionErrors(spec, old),
  ];
}

function hasDefaults(schema: JsonObject | undefined): boolean {
  return schema !== undefined && (schema['default'] !== undefined || schemasBelow(schema).some(hasDefaults));
}

function versionListErrors(versions: readonly JsonObject[]): readonly FieldError[] {
  const names = versions.map((version) => textOrEmpty(version['name']));
  const errors: FieldError[] = [];
  if (new Set(names).size < names.length)
    errors.push(invalid('spec.versions', displayVersions(versions), 'must contain unique version names'));
  if (versions.filter((version) => version['storage'] === true).length !== 1)
    errors.push(
      invalid('spec.versions', displayVersions(versions), 'must have exactly one version marked as storage version'),
    );
  // Upstream also stores the name of the first version as the spec's own version.
  const [first = ''] = names;
  const problems = first === '' ? [] : checkDns1035Label(first);
  return problems.length === 0 ? errors : [...errors, invalid('spec.version', first, problems.join(','))];
}

function groupErrors(group: string): readonly FieldError[] {
  if (group === '') return [required('spec.group')];
  const problems = checkDns1123Subdomain(group);
  if (problems.length > 0) return [invalid('spec.group', group, problems.join(','))];
  return group.includes('.') ? [] : [invalid('spec.group', group, 'should be a domain with at least one dot')];
}

function namesErrors(value: JsonValue | undefined, path: string): readonly FieldError[] {
  const names = isJsonObject(value) ? value : {};
  const errors: FieldError[] = [];
  const check = (field: string, text: string, mixed = false): void => {
    // A name may be absent, but an item of a list may not be empty.
    const problems = text === '' && !field.endsWith(']') ? [] : checkDns1035Label(mixed ? text.toLowerCase() : text);
    if (problems.length > 0)
      errors.push(
        invalid(
          `${path}.${field}`,
          text,
          `${mixed ? 'may have mixed case, but should otherwise match: ' : ''}${problems.join(',')}`,
        ),
      );
  };
  const [kind, listKind] = [textOrEmpty(names['kind']), textOrEmpty(names['listKind'])];
  check('plural', textOrEmpty(names['plural']));
  check('singular', textOrEmpty(names['singular']));
  check('kind', kind, true);
  check('listKind', listKind, true);
  textsOf(names['shortNames']).forEach((name, index) => check(`shortNames[${String(index)}]`, name));
  if (kind !== '' && kind === listKind)
    errors.push(invalid(`${path}.listKind`, listKind, 'kind and listKind may not be the same'));
  textsOf(names['categories']).forEach((name, index) => check(`categories[${String(index)}]`, name));
  return errors;
}

export function definitionStatusErrors(object: JsonObject): readonly FieldError[] {
  return namesErrors(at(object, 'status', 'acceptedNames'), 'status.acceptedNames');
}

function storedVersionErrors(object: JsonObject): readonly FieldError[] {
  const value = at(object, 'status', 'storedVersions');
  const stored = textsOf(value);
  const field = 'status.storedVersions';
  if (stored.length === 0) return [invalid(field, value ?? null, 'must have at least one stored version')];
  const versions = versionsOf(object);
  const names = versions.map((version) => textOrEmpty(version['name']));
  const errors = versions
    .filter((version) => version['storage'] === true && !isListed(stored, textOrEmpty(version['name'])))
    .map((version) => invalid(field, stored, `must have the storage version ${textOrEmpty(version['name'])}`));
  stored.forEach((name, index) => {
    if (isListed(names, name)) return;
    errors.push(
      invalid(
        `${field}[${String(index)}]`,
        name,
        `missing from spec.versions; ${name} was previously a storage version, and must remain in spec.versions until a storage migration ensures no data remains persisted in ${name} and removes ${name} from status.storedVersions`,
      ),
    );
  });
  return errors;
}

/**
 * Returns errors for changed immutable fields: the group and the plural, and once the CRD is established the scope and
 * the kind.
 */
function changeErrors(object: JsonObject, old: JsonObject): readonly FieldError[] {
  const [next, before] = [specOf(object), specOf(old)];
  const fixed = (...path: readonly string[]): readonly FieldError[] =>
    immutable(['spec', ...path].join('.'), at(next, ...path), at(before, ...path));
  return [
    ...(isEstablished(old) ? [...fixed('scope'), ...fixed('names', 'kind')] : []),
    ...fixed('group'),
    ...fixed('names', 'plural'),
  ];
}
