import type { JsonObject } from '../../../base/json.ts';
import { parseRequestUri, UrlParseError, type UrlParts } from '../../../cel/library/url-parts.ts';
import type { MutatingWebhook, WebhookClientConfig } from '../../../generated/types/admissionregistration-v1.ts';
import type { FieldError, KindBehavior } from '../../behavior.ts';
import { age, columnsOf, nameOf } from '../../columns.ts';
import { duplicate, invalid, invalidAll, optionalOneOf, required } from '../../field-errors.ts';
import { checkDns1035Label, checkDns1123Subdomain, checkFullyQualifiedName, checkPortNumber } from '../../names.ts';
import { validateLabelSelector } from '../../selectors/validate-selector.ts';
import { mapItems, setAbsent, strategy, mapMember } from '../../strategy.ts';
import { matchConditionErrors } from './match-errors.ts';
import { operationRuleErrors } from './rules.ts';
import { staticNameErrors, staticNameWarnings } from './static-names.ts';
import { firstIndex } from '../../list-search.ts';
import { perFeatures, type Features } from '../../features/features.ts';
import { libraryVersionFor } from '../../features/library-version.ts';
import type { LibraryVersion } from '../../../cel/environment.ts';
import { excludedRuleWarnings } from './excluded-resources.ts';

const urlForm = 'desired format: https://host[/path]';

/** Splits a URL without requiring scheme and host, because missing parts are reported one by one. */
function splitUrl(text: string): Pick<UrlParts, 'scheme' | 'host' | 'query'> | string {
  const parts = parseRequestUri(text);
  if (!(parts instanceof UrlParseError)) return parts;
  if (!parts.isRelative) return parts.message;
  const [path = '', ...query] = text.split('?');
  if (path.split('/', 1)[0]?.includes(':') === true)
    return `parse ${JSON.stringify(text)}: first path segment in URL cannot contain colon`;
  return { scheme: '', host: '', query: query.join('?') };
}

/** Requires an https URL without user, query or fragment. */
export function webhookUrlErrors(text: string, field: string): readonly FieldError[] {
  const hash = text.indexOf('#');
  const [bare, fragment] = hash < 0 ? [text, ''] : [text.slice(0, hash), text.slice(hash + 1)];
  const parts = splitUrl(bare);
  if (typeof parts === 'string') return [required(field, `url must be a valid URL: ${parts}; ${urlForm}`)];
  const user = /^[^/?]*\/\/([^/?]*)@/.exec(bare)?.[1];
  const errors: FieldError[] = [];
  if (parts.scheme !== 'https')
    errors.push(invalid(field, parts.scheme, `'https' is the only allowed URL scheme; ${urlForm}`));
  if (parts.host === '') errors.push(invalid(field, '', `host must be specified; ${urlForm}`));
  if (user !== undefined) errors.push(invalid(field, user, 'user information is not permitted in the URL'));
  if (fragment !== '') errors.push(invalid(field, fragment, 'fragments are not permitted in the URL'));
  if (parts.query !== '') errors.push(invalid(field, parts.query, 'query parameters are not permitted in the URL'));
  return errors;
}

function pathErrors(path: string, field: string): readonly FieldError[] {
  if (path === '' || path === '/') return [];
  if (path === '//') return [invalid(field, path, 'segment[0] may not be empty')];
  const errors: FieldError[] = path.startsWith('/') ? [] : [invalid(field, path, "must start with a '/'")];
  path
    .slice(1)
    .replace(/\/$/, '')
    .split('/')
    .forEach((step, index) => {
      const messages =
        step === '' ? [' may not be empty'] : checkDns1123Subdomain(step).map((message) => `: ${message}`);
      errors.push(...messages.map((message) => invalid(field, path, `segment[${String(index)}]${message}`)));
    });
  return errors;
}

/** Validates how a webhook is called: by URL or by Service, not both. */
export function clientConfigErrors(config: WebhookClientConfig, field: string): readonly FieldError[] {
  const { url, service } = config;
  if ((url === undefined) === (service === undefined))
    return [required(field, 'exactly one of url or service is required')];
  if (url !== undefined) return webhookUrlErrors(url, `${field}.url`);
  if (service === undefined) return [];
  const errors: FieldError[] = [];
  // Upstream reports these two under each other's name.
  if ((service.namespace ?? '') === '') errors.push(required(`${field}.service.name`));
  if ((service.name ?? '') === '') errors.push(required(`${field}.service.namespace`));
  for (const message of checkPortNumber(service.port ?? 443))
    errors.push(invalid(`${field}.service.port`, service.port, `port is not valid: ${message}`));
  return service.path === undefined ? errors : [...errors, ...pathErrors(service.path, `${field}.service.path`)];
}

const reviewVersions = ['v1', 'v1beta1'];

function versionErrors(versions: readonly string[], field: string): readonly FieldError[] {
  if (versions.length === 0) return [required(field, `must specify one of ${reviewVersions.join(', ')}`)];
  const errors: FieldError[] = [];
  versions.forEach((version, index) => {
    const path = `${field}[${String(index)}]`;
    errors.push(
      ...(firstIndex(versions, version) < index
        ? [invalid(path, version, 'duplicate version')]
        : invalidAll(path, version, checkDns1035Label(version))),
    );
  });
  if (!versions.some((version) => reviewVersions.includes(version)))
    errors.push(invalid(field, versions, `must include at least one of ${reviewVersions.join(', ')}`));
  return errors;
}

function webhookErrors(
  hook: MutatingWebhook,
  field: string,
  mutating: boolean,
  libraryVersion: LibraryVersion,
): readonly FieldError[] {
  const errors: FieldError[] =
    hook.name === ''
      ? [required(`${field}.name`)]
      : [...invalidAll(`${field}.name`, hook.name, checkFullyQualifiedName(hook.name))];
  (hook.rules ?? []).forEach((rule, index) =>
    errors.push(...operationRuleErrors(rule, `${field}.rules[${String(index)}]`)),
  );
  errors.push(
    ...optionalOneOf(`${field}.failurePolicy`, hook.failurePolicy, ['Fail', 'Ignore']),
    ...optionalOneOf(`${field}.matchPolicy`, hook.matchPolicy, ['Equivalent', 'Exact']),
  );
  if (hook.sideEffects === undefined || hook.sideEffects === null)
    errors.push(required(`${field}.sideEffects`, 'must specify one of None, NoneOnDryRun'));
  else errors.push(...optionalOneOf(`${field}.sideEffects`, hook.sideEffects, ['None', 'NoneOnDryRun']));
  if (hook.timeoutSeconds !== undefined && (hook.timeoutSeconds < 1 || hook.timeoutSeconds > 30))
    errors.push(
      invalid(`${field}.timeoutSeconds`, hook.timeoutSeconds, 'the timeout value must be between 1 and 30 seconds'),
    );
  errors.push(
    ...validateLabelSelector(hook.namespaceSelector, `${field}.namespaceSelector`),
    ...validateLabelSelector(hook.objectSelector, `${field}.objectSelector`),
  );
  if (mutating)
    errors.push(...optionalOneOf(`${field}.reinvocationPolicy`, hook.reinvocationPolicy, ['IfNeeded', 'Never']));
  errors.push(
    ...clientConfigErrors(hook.clientConfig ?? {}, `${field}.clientConfig`),
    ...matchConditionErrors(hook.matchConditions, `${field}.matchConditions`, libraryVersion),
  );
  return [...errors, ...versionErrors(hook.admissionReviewVersions ?? [], `${field}.admissionReviewVersions`)];
}

function validateHooks(object: JsonObject, mutating: boolean, libraryVersion: LibraryVersion): readonly FieldError[] {
  const names = new Set<string>();
  return ((object['webhooks'] ?? []) as readonly MutatingWebhook[]).flatMap((hook, index): readonly FieldError[] => {
    const field = `webhooks[${String(index)}]`;
    const errors = [...webhookErrors(hook, field, mutating, libraryVersion)];
    if (hook.name !== '' && names.has(hook.name)) errors.push(duplicate(`${field}.name`, hook.name));
    names.add(hook.name);
    return errors;
  });
}

/** Sets the default port 443. */
export function clientConfigDefaults(config: JsonObject): JsonObject {
  return mapMember(config, 'service', (service) => setAbsent(service, { port: 443 }));
}

function webhookConfiguration(mutating: boolean, features: Features): KindBehavior {
  return {
    ...strategy({ generation: true }),
    countsEmptyFields: true,
    generation: true,
    allowUnconditionalUpdate: false,
    defaults: (object) =>
      mapItems(object, 'webhooks', (hook) => {
        const own = setAbsent(hook, {
          failurePolicy: 'Fail',
          matchPolicy: 'Equivalent',
          namespaceSelector: {},
          objectSelector: {},
          timeoutSeconds: 10,
          ...(mutating ? { reinvocationPolicy: 'Never' } : {}),
        });
        return mapItems(mapMember(own, 'clientConfig', clientConfigDefaults), 'rules', (rule) =>
          setAbsent(rule, { scope: '*' }),
        );
      }),
    validate: (object) => [
      ...validateHooks(object, mutating, libraryVersionFor(features)),
      ...staticNameErrors(object, features),
    ],
    validateUpdate: (object, old) => validateHooks(object, mutating, libraryVersionFor(features, old['webhooks'])),
    warnings: (object) => [
      ...staticNameWarnings(object, features),
      ...(features.enabled('ExcludeAdmissionWebhookVirtualResources') ? excludedRuleWarnings(object) : []),
    ],
    columns: columnsOf('Name', 'Webhooks:integer', 'Age'),
    row: (object, nowMs) => ({
      cells: [nameOf(object), ((object['webhooks'] ?? []) as readonly unknown[]).length, age(object, nowMs)],
    }),
  };
}

export const mutatingWebhookConfiguration = perFeatures((features) => webhookConfiguration(true, features));
export const validatingWebhookConfiguration = perFeatures((features) => webhookConfiguration(false, features));
