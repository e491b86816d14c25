/** Validation of a pod spec, in upstream's order. */
import type { Container, EphemeralContainer, PodSpec } from '../../../generated/types/core-v1.ts';
import { checkIp } from '../../addresses.ts';
import type { FieldError } from '../../behavior.ts';
import {
  duplicate,
  forbidden,
  invalid,
  invalidAll,
  oneOf,
  required,
  tooLong,
  valueNotFound,
} from '../../field-errors.ts';
import {
  checkDns1123Label,
  checkDns1123Subdomain,
  checkQualifiedName,
  checkSearchDomain,
  rangeMessage,
} from '../../names.ts';
import { isSidecar } from '../../pod.ts';
import { validateLabels } from '../../meta/validate.ts';
import { structValue } from '../../struct-text.ts';
import { byteLength } from '../../text.ts';
import { envErrors, envFromErrors, portListErrors, resizePolicyErrors } from './container-validation.ts';
import { deviceErrors, mountErrors } from './mount-validation.ts';
import { containersOf, hostUserErrors, osErrors } from './os-validation.ts';
import { mirrorAnnotation } from './pod-annotations.ts';
import { validateProbes } from './probe-validation.ts';
import { restartErrors } from './restart-validation.ts';
import { validatePodLevelResources, validateResources } from './resources-validation.ts';
import { affinityErrors, spreadErrors, tolerationErrors } from './scheduling-validation.ts';
import { containerSecurityErrors, hostProcessErrors, podSecurityErrors } from './security-validation.ts';
import { stopSignalErrors } from './stop-signal-validation.ts';
import { validateVolumes } from './volume-validation.ts';
import { isListed, searched } from '../../list-search.ts';
import type { PodOptions } from './pod-options.ts';

/** The metadata that the validation of a spec needs. */
export interface PodMeta {
  readonly name?: string | undefined;
  readonly annotations?: Readonly<Record<string, string>> | undefined;
}

const isMirror = (pod: PodMeta | undefined): boolean => Object.hasOwn(pod?.annotations ?? {}, mirrorAnnotation);

interface SpecContext {
  readonly spec: PodSpec;
  readonly volumes: ReadonlyMap<string, object>;
  readonly claims: ReadonlySet<string>;
  /** The spec belongs to a pod and not to a template. */
  readonly isPod: boolean;
  readonly options: PodOptions;
}

function identityErrors(container: Container, field: string): readonly FieldError[] {
  return [
    ...(container.name === ''
      ? [required(`${field}.name`)]
      : invalidAll(`${field}.name`, container.name, checkDns1123Label(container.name))),
    ...((container.image ?? '') === '' ? [required(`${field}.image`)] : []),
  ];
}

/** Upstream does not check this in templates. */
export function paddedImageErrors({ image = '' }: Container, field: string): readonly FieldError[] {
  return image.trim() === image
    ? []
    : [invalid(`${field}.image`, image, 'must not have leading or trailing whitespace')];
}

/** Returns the errors that apply to all types of containers. */
function commonErrors(
  container: Container,
  field: string,
  { spec, volumes, claims, options }: SpecContext,
): readonly FieldError[] {
  return [
    ...identityErrors(container, field),
    ...oneOf(`${field}.terminationMessagePolicy`, container.terminationMessagePolicy, [
      'File',
      'FallbackToLogsOnError',
    ]),
    ...portListErrors(container.ports, `${field}.ports`),
    ...envErrors(container.env, `${field}.env`),
    ...envFromErrors(container.envFrom, `${field}.envFrom`),
    ...mountErrors(container, `${field}.volumeMounts`, volumes),
    ...deviceErrors(container, `${field}.volumeDevices`, volumes),
    ...oneOf(`${field}.imagePullPolicy`, container.imagePullPolicy, ['Always', 'IfNotPresent', 'Never']),
    ...validateResources(container.resources, `${field}.resources`, claims),
    ...resizePolicyErrors(container, `${field}.resizePolicy`, spec.restartPolicy),
    ...containerSecurityErrors(container.securityContext, `${field}.securityContext`, spec, options),
  ];
}

/**
 * Requires that host ports equal container ports on the host network. Templates may omit them, because pods get them as
 * defaults.
 */
function hostNetworkPortErrors(field: string, { spec, isPod }: SpecContext): readonly FieldError[] {
  if (spec.hostNetwork !== true) return [];
  return (spec.containers ?? []).flatMap((container, index) =>
    (container.ports ?? []).flatMap((port, place) => {
      const host = port.hostPort ?? 0;
      const wrong = host !== port.containerPort && (isPod || host !== 0);
      return wrong
        ? [
            invalid(
              `${field}.containers[${String(index)}].ports[${String(place)}].hostPort`,
              host,
              'must match `containerPort` when `hostNetwork` is true',
            ),
          ]
        : [];
    }),
  );
}

function containerListErrors(field: string, context: SpecContext): readonly FieldError[] {
  const { spec } = context;
  const containers = spec.containers ?? [];
  if (containers.length === 0) return [required(`${field}.containers`)];
  const names = new Set<string>();
  const errors = containers.flatMap((container, index): readonly FieldError[] => {
    const path = `${field}.containers[${String(index)}]`;
    const own = [...commonErrors(container, path, context)];
    if (names.has(container.name)) own.push(duplicate(`${path}.name`, container.name));
    names.add(container.name);
    return [
      ...own,
      ...validateProbes(container, path, spec.terminationGracePeriodSeconds),
      ...restartErrors(container, path, false, context.options),
    ];
  });
  return [...errors, ...hostPortConflicts(containers, `${field}.containers`)];
}

/** Returns errors for host ports that are used twice with the same protocol and address. */
function hostPortConflicts(containers: readonly Container[], field: string): readonly FieldError[] {
  const taken = new Set<string>();
  return containers.flatMap((container, index) =>
    (container.ports ?? []).flatMap((port, place) => {
      if ((port.hostPort ?? 0) === 0) return [];
      const key = `${port.protocol ?? ''}/${port.hostIP ?? ''}/${String(port.hostPort)}`;
      if (taken.has(key)) return [duplicate(`${field}[${String(index)}].ports[${String(place)}].hostPort`, key)];
      taken.add(key);
      return [];
    }),
  );
}

function initContainerErrors(field: string, context: SpecContext): readonly FieldError[] {
  const names = new Set((context.spec.containers ?? []).map((container) => container.name));
  return (context.spec.initContainers ?? []).flatMap((container, index): readonly FieldError[] => {
    const path = `${field}.initContainers[${String(index)}]`;
    const errors: FieldError[] = [
      ...commonErrors(container, path, context),
      ...restartErrors(container, path, true, context.options),
    ];
    if (names.has(container.name)) errors.push(duplicate(`${path}.name`, container.name));
    else if (container.name !== '') names.add(container.name);
    errors.push(...hostPortConflicts([container], `${field}.initContainers`));
    if (isSidecar(container))
      return [...errors, ...validateProbes(container, path, context.spec.terminationGracePeriodSeconds)];
    for (const part of ['lifecycle', 'livenessProbe', 'readinessProbe', 'startupProbe'] as const) {
      if (container[part] !== undefined)
        errors.push(forbidden(`${path}.${part}`, 'may not be set for init containers without restartPolicy=Always'));
    }
    (container.resizePolicy ?? []).forEach(({ restartPolicy }, place) => {
      if (restartPolicy === 'RestartContainer')
        errors.push(
          invalid(
            `${path}.resizePolicy[${String(place)}].restartPolicy`,
            restartPolicy,
            "must not be set to 'RestartContainer' for non-sidecar initContainers",
          ),
        );
    });
    return errors;
  });
}

const ephemeralForbidden = [
  'ports',
  'resources',
  'resizePolicy',
  'restartPolicy',
  'restartPolicyRules',
  'livenessProbe',
  'readinessProbe',
  'startupProbe',
  'lifecycle',
] as const;

/** Validates debug containers, which are added to an existing pod. */
function ephemeralContainerErrors(field: string, context: SpecContext): readonly FieldError[] {
  const { containers = [], initContainers = [], ephemeralContainers = [] } = context.spec;
  const others = [...containers, ...initContainers].map(({ name }) => name);
  const names = new Set(others);
  return ephemeralContainers.flatMap((container: EphemeralContainer, index): readonly FieldError[] => {
    const path = `${field}.ephemeralContainers[${String(index)}]`;
    const errors: FieldError[] = [...commonErrors(container, path, context), ...paddedImageErrors(container, path)];
    if (names.has(container.name)) errors.push(duplicate(`${path}.name`, container.name));
    names.add(container.name);
    const target = container.targetContainerName ?? '';
    if (target !== '' && !isListed(others, target)) errors.push(valueNotFound(`${path}.targetContainerName`, target));
    const given = ephemeralForbidden.filter(
      (part) =>
        container[part] !== undefined && !(part === 'resources' && Object.keys(container[part] ?? {}).length === 0),
    );
    errors.push(...given.map((part) => forbidden(`${path}.${part}`, ephemeralMessage)));
    (container.volumeMounts ?? []).forEach((mount, place) => {
      for (const part of ['subPath', 'subPathExpr'] as const)
        if ((mount[part] ?? '') !== '')
          errors.push(forbidden(`${path}.volumeMounts[${String(place)}].${part}`, ephemeralMessage));
    });
    return errors;
  });
}

const ephemeralMessage = 'cannot be set for an Ephemeral Container';
const searchCharactersMax = 2048;

function dnsErrors({ dnsPolicy, dnsConfig: config }: PodSpec, path: string): readonly FieldError[] {
  if (config === undefined)
    return dnsPolicy === 'None' ? [required(path, 'must provide `dnsConfig` when `dnsPolicy` is None')] : [];
  const servers = config.nameservers ?? [];
  if (dnsPolicy === 'None' && servers.length === 0)
    return [required(`${path}.nameservers`, 'must provide at least one DNS nameserver when `dnsPolicy` is None')];
  const errors: FieldError[] = [];
  if (servers.length > 3) errors.push(invalid(`${path}.nameservers`, servers, 'must not have more than 3 nameservers'));
  servers.forEach((server, index) =>
    errors.push(...invalidAll(`${path}.nameservers[${String(index)}]`, server, checkIp(server))),
  );
  const searches = config.searches ?? [];
  if (searches.length > 32)
    errors.push(invalid(`${path}.searches`, searches, 'must not have more than 32 search paths'));
  if (searches.join(' ').length > searchCharactersMax)
    errors.push(
      invalid(
        `${path}.searches`,
        searches,
        `must not have more than ${String(searchCharactersMax)} characters (including spaces) in the search list`,
      ),
    );
  searches.forEach((search, index) => {
    const bare = search === '.' ? '' : search.replace(/\.$/, '');
    if (search !== '.') errors.push(...invalidAll(`${path}.searches[${String(index)}]`, bare, checkSearchDomain(bare)));
  });
  (config.options ?? []).forEach((option, index) => {
    if ((option.name ?? '') === '') errors.push(required(`${path}.options[${String(index)}]`, 'must not be empty'));
  });
  return errors;
}

function nameErrors(spec: PodSpec, field: string): readonly FieldError[] {
  const named = (
    key: 'hostname' | 'subdomain' | 'serviceAccountName' | 'nodeName' | 'priorityClassName',
    check: (value: string) => readonly string[],
  ): readonly FieldError[] => {
    const value = spec[key] ?? '';
    return value === '' ? [] : invalidAll(`${field}.${key}`, value, check(value));
  };
  return [
    ...named('serviceAccountName', checkDns1123Subdomain),
    ...named('nodeName', checkDns1123Subdomain),
    ...deadlineErrors(spec, field),
    ...named('hostname', checkDns1123Label),
    ...named('subdomain', checkDns1123Label),
    ...tolerationErrors(spec.tolerations, `${field}.tolerations`),
    ...hostAliasErrors(spec, field),
    ...named('priorityClassName', checkDns1123Subdomain),
    ...(spec.runtimeClassName === undefined
      ? []
      : invalidAll(`${field}.runtimeClassName`, spec.runtimeClassName, checkDns1123Subdomain(spec.runtimeClassName))),
  ];
}

const hostnameBytesMax = 64;

/** Validates hostnameOverride, which replaces hostname and subdomain. */
function hostnameOverrideErrors(spec: PodSpec, field: string): readonly FieldError[] {
  const name = spec.hostnameOverride;
  const path = `${field}.hostnameOverride`;
  if (name === undefined) return [];
  return [
    ...(spec.setHostnameAsFQDN === true
      ? [forbidden(path, 'may not be specified when setHostnameAsFQDN is true')]
      : []),
    ...(spec.hostNetwork === true ? [forbidden(path, 'may not be specified when hostNetwork is true')] : []),
    ...(byteLength(name) > hostnameBytesMax ? [tooLong(path, hostnameBytesMax)] : []),
    ...invalidAll(path, name, checkDns1123Subdomain(name)),
  ];
}

/** Requires that files with environment variables are in an emptyDir. */
function fileVolumeErrors(spec: PodSpec, field: string): readonly FieldError[] {
  return containersOf(spec, field).flatMap(({ container, path }) =>
    (container.env ?? []).flatMap(({ valueFrom }, index) => {
      const name = valueFrom?.fileKeyRef?.volumeName;
      if (name === undefined) return [];
      const at = `${path}.env[${String(index)}].valueFrom.fileKeyRef.volumeName`;
      const volume = searched(spec.volumes)?.findLast((one) => one.name === name);
      if (volume === undefined) return [valueNotFound(at, name)];
      return volume.emptyDir === undefined ? [invalid(at, name, 'referenced volume must be of type emptyDir')] : [];
    }),
  );
}

function deadlineErrors(spec: PodSpec, field: string): readonly FieldError[] {
  const seconds = spec.activeDeadlineSeconds;
  return seconds !== undefined && (seconds < 1 || seconds > 2147483647)
    ? [invalid(`${field}.activeDeadlineSeconds`, seconds, rangeMessage(1, 2147483647))]
    : [];
}

function hostAliasErrors(spec: PodSpec, field: string): readonly FieldError[] {
  return (spec.hostAliases ?? []).flatMap((alias, index) => [
    ...invalidAll(`${field}.hostAliases[${String(index)}].ip`, alias.ip, checkIp(alias.ip)),
    ...(alias.hostnames ?? []).flatMap((name, place) =>
      invalidAll(
        `${field}.hostAliases[${String(index)}].hostnames[${String(place)}]`,
        name,
        checkDns1123Subdomain(name),
      ),
    ),
  ]);
}

function gateErrors(spec: PodSpec, field: string): readonly FieldError[] {
  const seen = new Set<string>();
  return [
    ...(spec.readinessGates ?? []).flatMap((gate, index) =>
      invalidAll(
        `${field}.readinessGates[${String(index)}].conditionType`,
        gate.conditionType,
        checkQualifiedName(gate.conditionType),
      ),
    ),
    ...(spec.schedulingGates ?? []).flatMap((gate, index): readonly FieldError[] => {
      const path = `${field}.schedulingGates[${String(index)}]`;
      const own: FieldError[] = [...invalidAll(path, gate.name, checkQualifiedName(gate.name))];
      if (seen.has(gate.name)) own.push(duplicate(path, gate.name));
      seen.add(gate.name);
      return own;
    }),
  ];
}

/** Validates claims for devices: unique names, and exactly one source. */
function claimErrors(spec: PodSpec, field: string): readonly FieldError[] {
  const names = new Set<string>();
  return (spec.resourceClaims ?? []).flatMap((claim, index): readonly FieldError[] => {
    const path = `${field}.resourceClaims[${String(index)}]`;
    const { name = '', resourceClaimName, resourceClaimTemplateName } = claim;
    const errors: FieldError[] = [];
    if (name === '') errors.push(required(`${path}.name`));
    else if (names.has(name)) errors.push(duplicate(`${path}.name`, name));
    else errors.push(...invalidAll(`${path}.name`, name, checkDns1123Label(name)));
    names.add(name);
    const shown = structValue('io.k8s.api.core.v1.PodResourceClaim', claim);
    if (resourceClaimName !== undefined && resourceClaimTemplateName !== undefined)
      errors.push(
        invalid(path, shown, 'at most one of `resourceClaimName` or `resourceClaimTemplateName` may be specified'),
      );
    if (resourceClaimName === undefined && resourceClaimTemplateName === undefined)
      errors.push(invalid(path, shown, 'must specify one of: `resourceClaimName`, `resourceClaimTemplateName`'));
    for (const part of ['resourceClaimName', 'resourceClaimTemplateName'] as const) {
      const value = claim[part];
      if (value !== undefined) errors.push(...invalidAll(`${path}.${part}`, value, checkDns1123Subdomain(value)));
    }
    return errors;
  });
}

/** Validates the spec of a pod (with `pod`, its metadata) or of a template. */
export function validatePodSpec(
  spec: PodSpec,
  field: string,
  options: PodOptions,
  pod?: PodMeta,
): readonly FieldError[] {
  const { volumes, errors } = validateVolumes(spec, field, options, pod);
  const context: SpecContext = {
    spec,
    volumes,
    claims: new Set((spec.resourceClaims ?? []).map((claim) => claim.name).filter((name) => name !== '')),
    isPod: pod !== undefined,
    options,
  };
  const preemption: string | undefined = spec.preemptionPolicy;
  return [
    ...errors,
    ...(isMirror(pod)
      ? (spec.resourceClaims ?? []).map(() => forbidden('[]', 'static pods do not support resource claims'))
      : claimErrors(spec, field)),
    ...containerListErrors(field, context),
    ...initContainerErrors(field, context),
    ...ephemeralContainerErrors(field, context),
    ...validatePodLevelResources(spec, field, context.claims),
    ...hostNetworkPortErrors(field, context),
    ...oneOf(`${field}.restartPolicy`, spec.restartPolicy, ['Always', 'OnFailure', 'Never']),
    ...oneOf(`${field}.dnsPolicy`, spec.dnsPolicy, ['ClusterFirstWithHostNet', 'ClusterFirst', 'Default', 'None']),
    ...validateLabels(`${field}.nodeSelector`, spec.nodeSelector),
    ...podSecurityErrors(spec.securityContext, spec, field, options),
    ...affinityErrors(spec.affinity, `${field}.affinity`),
    ...dnsErrors(spec, `${field}.dnsConfig`),
    ...gateErrors(spec, field),
    ...spreadErrors(spec.topologySpreadConstraints, `${field}.topologySpreadConstraints`),
    ...hostProcessErrors(spec, field, options),
    ...hostUserErrors(spec, field),
    ...hostnameOverrideErrors(spec, field),
    ...nameErrors(spec, field),
    ...(preemption === undefined
      ? []
      : oneOf(`${field}.preemptionPolicy`, preemption, ['PreemptLowerPriority', 'Never'])),
    ...(spec.overhead === undefined ? [] : validateResources({ limits: spec.overhead }, `${field}.overhead`)),
    ...stopSignalErrors(spec, field),
    ...osErrors(spec, field),
    ...fileVolumeErrors(spec, field),
  ];
}
