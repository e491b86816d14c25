import { parseIp } from '../../../base/ip-address.ts';
import type { Ingress, IngressBackend, IngressRule } from '../../../generated/types/networking-v1.ts';
import { checkIp, ipWarnings } from '../../addresses.ts';
import { at, behaviorFor, type FieldError } from '../../behavior.ts';
import { invalid, invalidAll, notSupported, required, toleratingOld } from '../../field-errors.ts';
import {
  checkDns1035Label,
  checkDns1123Label,
  checkDns1123Subdomain,
  checkPortName,
  checkPortNumber,
  checkWildcardSubdomain,
} from '../../names.ts';
import { objectReferenceErrors } from './object-reference.ts';
import { tableOf } from '../../columns.ts';
import { strategy, withMembers, mapMember } from '../../strategy.ts';
import { compareUtf8 } from '../../../base/bytes.ts';
import { perFeatures } from '../../features/features.ts';

function backendErrors(backend: IngressBackend | undefined, field: string): readonly FieldError[] {
  const service = backend?.service;
  const resource = backend?.resource;
  if (resource !== undefined && service !== undefined)
    return [invalid(field, '', 'cannot set both resource and service backends')];
  if (resource !== undefined) return objectReferenceErrors(resource, `${field}.resource`);
  if (service === undefined) return [invalid(field, '', 'resource or service backend is required')];
  const errors: FieldError[] = [];
  if (service.name === '') errors.push(required(`${field}.service.name`));
  else errors.push(...invalidAll(`${field}.service.name`, service.name, checkDns1123Label(service.name)));
  const name = service.port?.name ?? '';
  const number = service.port?.number ?? 0;
  if (name !== '' && number !== 0) errors.push(invalid(field, '', 'cannot set both port name & port number'));
  else if (name !== '') errors.push(...invalidAll(`${field}.service.port.name`, name, checkPortName(name)));
  else if (number !== 0) errors.push(...invalidAll(`${field}.service.port.number`, number, checkPortNumber(number)));
  else errors.push(required(field, 'port name or number is required'));
  return errors;
}

const forbiddenSequences = ['//', '/./', '/../', '%2f', '%2F'];
const forbiddenSuffixes = ['/..', '/.'];

function pathErrors(rule: IngressRule, field: string): readonly FieldError[] {
  const paths = rule.http?.paths;
  if (rule.http === undefined) return [];
  if ((paths ?? []).length === 0) return [required(`${field}.http.paths`)];
  return (paths ?? []).flatMap((path, index): readonly FieldError[] => {
    const at = `${field}.http.paths[${String(index)}]`;
    const type: string | undefined = path.pathType;
    const errors: FieldError[] = [];
    const text = path.path ?? '';
    if (type === undefined) return [required(`${at}.pathType`, 'pathType must be specified')];
    if (type === 'Exact' || type === 'Prefix') {
      if (!text.startsWith('/')) errors.push(invalid(`${at}.path`, text, 'must be an absolute path'));
      if (text !== '') {
        for (const sequence of forbiddenSequences)
          if (text.includes(sequence)) errors.push(invalid(`${at}.path`, text, `must not contain '${sequence}'`));
        for (const suffix of forbiddenSuffixes)
          if (text.endsWith(suffix)) errors.push(invalid(`${at}.path`, text, `cannot end with '${suffix}'`));
      }
    } else if (type === 'ImplementationSpecific') {
      if (text !== '' && !text.startsWith('/')) errors.push(invalid(`${at}.path`, text, 'must be an absolute path'));
    } else errors.push(notSupported(`${at}.pathType`, type, ['Exact', 'ImplementationSpecific', 'Prefix']));
    return [...errors, ...backendErrors(path.backend, `${at}.backend`)];
  });
}

/** Errors that an update may keep, because older servers accepted them. */
interface AllowedErrors {
  readonly secretNames: boolean;
  readonly wildcardRules: boolean;
}

const noneAllowed: AllowedErrors = { secretNames: false, wildcardRules: false };

function allowedErrorsOf(old: Ingress): AllowedErrors {
  const { tls = [], rules = [] } = old.spec ?? {};
  return {
    secretNames: tls.some(({ secretName = '' }) => secretName !== '' && checkDns1123Subdomain(secretName).length > 0),
    wildcardRules: rules.some((rule) => (rule.host ?? '').includes('*') && pathErrors(rule, '').length > 0),
  };
}

/** An IP address with leading zeros is still an address, not a host name. */
const isAddress = (host: string): boolean => parseIp(host.replace(/\b0+(?=\d)/g, '')) !== undefined;

function ruleErrors(rule: IngressRule, field: string, tolerated: AllowedErrors): readonly FieldError[] {
  const host = rule.host ?? '';
  const errors: FieldError[] = [];
  if (host !== '') {
    if (isAddress(host)) errors.push(invalid(`${field}.host`, host, 'must be a DNS name, not an IP address'));
    errors.push(
      ...invalidAll(
        `${field}.host`,
        host,
        host.includes('*') ? checkWildcardSubdomain(host) : checkDns1123Subdomain(host),
      ),
    );
  }
  return tolerated.wildcardRules && host.includes('*') ? errors : [...errors, ...pathErrors(rule, field)];
}

function validate(object: Ingress, tolerated: AllowedErrors): readonly FieldError[] {
  const spec = object.spec;
  const errors: FieldError[] = [];
  if ((spec?.rules ?? []).length === 0 && spec?.defaultBackend === undefined)
    errors.push(invalid('spec', spec?.rules ?? null, 'either `defaultBackend` or `rules` must be specified'));
  if (spec?.defaultBackend !== undefined) errors.push(...backendErrors(spec.defaultBackend, 'spec.defaultBackend'));
  (spec?.rules ?? []).forEach((rule, index) =>
    errors.push(...ruleErrors(rule, `spec.rules[${String(index)}]`, tolerated)),
  );
  (spec?.tls ?? []).forEach((tls, index) => {
    (tls.hosts ?? []).forEach((host, place) => {
      errors.push(
        ...invalidAll(
          `spec.tls[${String(index)}].hosts[${String(place)}]`,
          host,
          host.includes('*') ? checkWildcardSubdomain(host) : checkDns1123Subdomain(host),
        ),
      );
    });
    const secret = tls.secretName ?? '';
    if (secret !== '' && !tolerated.secretNames)
      errors.push(...invalidAll(`spec.tls[${String(index)}].secretName`, secret, checkDns1123Subdomain(secret)));
  });
  if (spec?.ingressClassName !== undefined)
    errors.push(
      ...invalidAll('spec.ingressClassName', spec.ingressClassName, checkDns1123Subdomain(spec.ingressClassName)),
    );
  return errors;
}

const classAnnotation = 'kubernetes.io/ingress.class';

function validateCreate(object: Ingress): readonly FieldError[] {
  const { metadata, spec } = object;
  const annotated = metadata.annotations?.[classAnnotation];
  return [
    ...validate(object, noneAllowed),
    ...(annotated !== undefined && spec?.ingressClassName !== undefined && annotated !== spec.ingressClassName
      ? [invalid(`annotations.${classAnnotation}`, annotated, 'must match `ingressClassName` when both are specified')]
      : []),
  ];
}

/** Validates the status set by a controller: addresses, or DNS names. */
function statusErrors(object: Ingress): readonly FieldError[] {
  return (object.status?.loadBalancer?.ingress ?? []).flatMap(
    ({ ip = '', hostname = '' }, index): readonly FieldError[] => {
      const field = `status.loadBalancer.ingress[${String(index)}]`;
      const errors: FieldError[] = ip === '' ? [] : [...invalidAll(`${field}.ip`, ip, checkIp(ip))];
      if (hostname === '') return errors;
      errors.push(...invalidAll(`${field}.hostname`, hostname, checkDns1123Subdomain(hostname)));
      return checkIp(hostname).length === 0
        ? [...errors, invalid(`${field}.hostname`, hostname, 'must be a DNS name, not an IP address')]
        : errors;
    },
  );
}

const hostsMax = 3;

/** Rules without a host are not shown but are counted. */
function shownHosts(hosts: readonly string[]): string {
  const shown: string[] = [];
  for (const host of hosts) {
    if (shown.length === hostsMax) return `${shown.join(',')} + ${String(hosts.length - hostsMax)} more...`;
    if (host !== '') shown.push(host);
  }
  return shown.length === 0 ? '*' : shown.join(',');
}

const relaxed = behaviorFor<Ingress>({
  ...strategy({ generation: true, status: true, initialStatus: { loadBalancer: {} } }),
  generation: true,
  allowUnconditionalUpdate: true,
  // Removes an empty list of rules, except when the error message has to show it.
  defaults: (object) =>
    mapMember(object, 'spec', (spec) =>
      spec['defaultBackend'] !== undefined && at(spec, 'rules', 'length') === 0
        ? withMembers(spec, { rules: undefined })
        : spec,
    ),
  validate: validateCreate,
  validateUpdate: (object, old) => validate(object, allowedErrorsOf(old)),
  validateStatusUpdate: toleratingOld(statusErrors, /\.ip$/),
  warnings: (object, old) => {
    const { metadata, spec } = object;
    const outdated =
      old === undefined &&
      metadata.annotations?.[classAnnotation] !== undefined &&
      spec?.ingressClassName === undefined;
    return outdated
      ? ['annotation "kubernetes.io/ingress.class" is deprecated, please use \'spec.ingressClassName\' instead']
      : [];
  },
  statusWarnings: (object) =>
    (object.status?.loadBalancer?.ingress ?? []).flatMap(({ ip = '' }, index) =>
      ipWarnings(ip, `status.loadBalancer.ingress[${String(index)}]`),
    ),
  ...tableOf(['Class', 'Hosts', 'Address', 'Ports'], (object) => {
    const { spec, status } = object as Ingress;
    const rules = spec?.rules ?? [];
    const addresses = new Set(
      (status?.loadBalancer?.ingress ?? [])
        .map((entry) => entry.ip ?? entry.hostname ?? '')
        .filter((address) => address !== ''),
    );
    return [
      spec?.ingressClassName ?? '<none>',
      shownHosts(rules.map((rule) => rule.host ?? '')),
      [...addresses].sort(compareUtf8).join(','),
      (spec?.tls ?? []).length > 0 ? '80, 443' : '80',
    ];
  }),
});

/** Returns the errors of Service names that are valid only with RelaxedServiceNameValidation. */
function strictNameErrors({ spec }: Ingress): readonly FieldError[] {
  const errors = (backend: IngressBackend | undefined, field: string): readonly FieldError[] => {
    const name = backend?.service?.name ?? '';
    return checkDns1123Label(name).length > 0 ? [] : invalidAll(`${field}.service.name`, name, checkDns1035Label(name));
  };
  return [
    ...errors(spec?.defaultBackend, 'spec.defaultBackend'),
    ...(spec?.rules ?? []).flatMap(({ http }, rule) =>
      (http?.paths ?? []).flatMap(({ backend }, path) =>
        errors(backend, `spec.rules[${rule}].http.paths[${path}].backend`),
      ),
    ),
  ];
}

const strict = behaviorFor<Ingress>({
  ...relaxed,
  validate: (object) => [...validateCreate(object), ...strictNameErrors(object)],
  validateUpdate: (object, old) => [
    ...validate(object, allowedErrorsOf(old)),
    ...(strictNameErrors(old).length > 0 ? [] : strictNameErrors(object)),
  ],
});

export const ingress = perFeatures((features) => (features.enabled('RelaxedServiceNameValidation') ? relaxed : strict));
