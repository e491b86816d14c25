/** Validation of the security context of pods and containers. */
import type {
  AppArmorProfile,
  Container,
  PodSecurityContext,
  PodSpec,
  SeccompProfile,
  SecurityContext,
  WindowsSecurityContextOptions,
} from '../../../generated/types/core-v1.ts';
import type { FieldError } from '../../behavior.ts';
import {
  duplicate,
  forbidden,
  invalid,
  invalidAll,
  notSupported,
  optionalOneOf,
  required,
  tooLong,
} from '../../field-errors.ts';
import { internalJson } from '../../internal-json.ts';
import { checkDns1123Subdomain, rangeMessage } from '../../names.ts';
import { byteLength } from '../../text.ts';
import { localPathErrors } from './container-validation.ts';
import type { PodOptions } from './pod-options.ts';

const idMax = 2147483647;

export function idErrors(value: number | undefined, field: string, max = idMax): readonly FieldError[] {
  return value === undefined || (value >= 0 && value <= max) ? [] : [invalid(field, value, rangeMessage(0, max))];
}

const sysctlPattern = /^([a-z0-9]([-_a-z0-9]*[a-z0-9])?[./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?$/;
const sysctlMessage =
  'must have at most 253 characters and match regex ^([a-z0-9]([-_a-z0-9]*[a-z0-9])?[\\./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?$';

function seccompErrors(profile: SeccompProfile | undefined, field: string): readonly FieldError[] {
  if (profile === undefined) return [];
  const path = `${field}.localhostProfile`;
  if (profile.type === 'Localhost') {
    return profile.localhostProfile === undefined
      ? [required(path, 'must be set when seccomp type is Localhost')]
      : localPathErrors(profile.localhostProfile, path);
  }
  return [
    ...typeErrors(profile.type, field, 'seccompProfile'),
    ...(profile.localhostProfile === undefined
      ? []
      : [
          invalid(
            path,
            internalJson('io.k8s.api.core.v1.SeccompProfile', profile),
            'can only be set when seccomp type is Localhost',
          ),
        ]),
  ];
}

function appArmorErrors(profile: AppArmorProfile | undefined, field: string): readonly FieldError[] {
  if (profile === undefined) return [];
  const path = `${field}.localhostProfile`;
  const name = profile.localhostProfile;
  if (profile.type !== 'Localhost') {
    const errors = typeErrors(profile.type, field, 'appArmorProfile');
    return errors.length > 0 || name === undefined
      ? errors
      : [invalid(path, name, 'can only be set when AppArmor type is Localhost')];
  }
  if (name === undefined || name === '') return [required(path, 'must be set when AppArmor type is Localhost')];
  return [
    ...(name.trim() === name ? [] : [invalid(path, name, 'must not be padded with whitespace')]),
    ...(byteLength(name) > profileBytesMax ? [tooLong(path, profileBytesMax)] : []),
  ];
}

const profileBytesMax = 4095;

function typeErrors(type: string | undefined, field: string, word: string): readonly FieldError[] {
  if (type === 'RuntimeDefault' || type === 'Unconfined') return [];
  return (type ?? '') === ''
    ? [required(`${field}.type`, `type is required when ${word} is set`)]
    : [notSupported(`${field}.type`, type, ['Localhost', 'RuntimeDefault', 'Unconfined'])];
}

function windowsErrors(options: WindowsSecurityContextOptions | undefined, field: string): readonly FieldError[] {
  if (options === undefined) return [];
  const errors: FieldError[] = [];
  const { gmsaCredentialSpecName, gmsaCredentialSpec, runAsUserName } = options;
  if (gmsaCredentialSpecName !== undefined)
    errors.push(
      ...invalidAll(
        `${field}.gmsaCredentialSpecName`,
        gmsaCredentialSpecName,
        checkDns1123Subdomain(gmsaCredentialSpecName),
      ),
    );
  if (gmsaCredentialSpec === '')
    errors.push(invalid(`${field}.gmsaCredentialSpec`, '', 'gmsaCredentialSpec cannot be an empty string'));
  else if ((gmsaCredentialSpec?.length ?? 0) > credentialBytesMax)
    errors.push(
      invalid(`${field}.gmsaCredentialSpec`, gmsaCredentialSpec, 'gmsaCredentialSpec size must be under 64 KiB'),
    );
  return runAsUserName === undefined
    ? errors
    : [
        ...errors,
        ...userNameProblems(runAsUserName).map((problem) => invalid(`${field}.runAsUserName`, runAsUserName, problem)),
      ];
}

const credentialBytesMax = 65_536;
const domainMax = 256;
const userMax = 104;
const netBios = /^[^\\/:*?"<>|.][^\\/:*?"<>|]{0,14}$/;
const dnsLabel = /^[a-zA-Z0-9](?:[a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?$/;

/** Validates USER or DOMAIN\USER by the rules of Windows. */
function userNameProblems(name: string): readonly string[] {
  if (name === '') return ['runAsUserName cannot be an empty string'];
  // eslint-disable-next-line no-control-regex -- the check is for control characters
  if (/[\u0000-\u001f\u007f]/.test(name)) return ['runAsUserName cannot contain control characters'];
  const parts = name.split('\\');
  if (parts.length > 2) return ['runAsUserName cannot contain more than one backslash'];
  const user = parts.at(-1) ?? '';
  const domain = parts.length === 2 ? (parts[0] ?? '') : undefined;
  const problems: string[] = [];
  if ((domain?.length ?? 0) >= domainMax)
    problems.push(`runAsUserName's Domain length must be under ${String(domainMax)} characters`);
  if (domain !== undefined && !netBios.test(domain) && !domain.split('.').every((label) => dnsLabel.test(label)))
    problems.push("runAsUserName's Domain doesn't match the NetBios nor the DNS format");
  if (user === '') problems.push("runAsUserName's User cannot be empty");
  else if (user.length > userMax)
    problems.push(`runAsUserName's User length must not be longer than ${String(userMax)} characters`);
  if (/^[. ]+$/.test(user)) problems.push("runAsUserName's User cannot contain only periods or spaces");
  if (/["/\\:;|=,+*?<>@[\]]/.test(user))
    problems.push(`runAsUserName's User cannot contain the following characters: "/\\:;|=,+*?<>@[]`);
  return problems;
}

/** Returns the host namespace that a kernel setting belongs to, when the pod uses it. */
function sharedNamespace(name: string, spec: PodSpec): 'hostNetwork' | 'hostIPC' | undefined {
  const dotted = name.replaceAll('/', '.');
  if (spec.hostNetwork === true && dotted.startsWith('net.')) return 'hostNetwork';
  return spec.hostIPC === true &&
    (dotted === 'kernel.sem' || ['kernel.shm', 'kernel.msg', 'fs.mqueue.'].some((prefix) => dotted.startsWith(prefix)))
    ? 'hostIPC'
    : undefined;
}

export function podSecurityErrors(
  context: PodSecurityContext | undefined,
  spec: PodSpec,
  specField: string,
  { features }: PodOptions,
): readonly FieldError[] {
  const field = `${specField}.securityContext`;
  const errors: FieldError[] = [];
  if (context !== undefined) {
    errors.push(
      ...idErrors(context.fsGroup, `${field}.fsGroup`),
      ...idErrors(context.runAsUser, `${field}.runAsUser`),
      ...idErrors(context.runAsGroup, `${field}.runAsGroup`),
    );
    (context.supplementalGroups ?? []).forEach((group, index) =>
      errors.push(...idErrors(group, `${field}.supplementalGroups[${String(index)}]`)),
    );
  }
  if (spec.shareProcessNamespace === true && spec.hostPID === true)
    errors.push(
      invalid(`${field}.shareProcessNamespace`, true, 'ShareProcessNamespace and HostPID cannot both be enabled'),
    );
  if (context === undefined) return errors;
  const names = new Set<string>();
  (context.sysctls ?? []).forEach((sysctl, index) => {
    const path = `${field}.sysctls[${String(index)}].name`;
    if (sysctl.name === '') errors.push(required(path));
    else if (sysctl.name.length > 253 || !sysctlPattern.test(sysctl.name))
      errors.push(invalid(path, sysctl.name, sysctlMessage));
    else if (names.has(sysctl.name)) errors.push(duplicate(path, sysctl.name));
    const shared = sharedNamespace(sysctl.name, spec);
    if (shared !== undefined) errors.push(invalid(path, sysctl.name, `may not be specified when '${shared}' is true`));
    names.add(sysctl.name);
  });
  errors.push(
    ...optionalOneOf(`${field}.fsGroupChangePolicy`, context.fsGroupChangePolicy, ['Always', 'OnRootMismatch']),
  );
  errors.push(
    ...seccompErrors(context.seccompProfile, `${field}.seccompProfile`),
    ...windowsErrors(context.windowsOptions, `${field}.windowsOptions`),
    ...appArmorErrors(context.appArmorProfile, `${field}.appArmorProfile`),
  );
  errors.push(
    ...optionalOneOf(`${field}.supplementalGroupsPolicy`, context.supplementalGroupsPolicy, ['Merge', 'Strict']),
  );
  const policies = features.enabled('SELinuxMount') ? ['MountOption', 'Recursive'] : ['Recursive'];
  errors.push(...optionalOneOf(`${field}.seLinuxChangePolicy`, context.seLinuxChangePolicy, policies));
  return errors;
}

export function containerSecurityErrors(
  context: SecurityContext | undefined,
  field: string,
  spec: PodSpec,
  { allowsSysAdmin, features }: PodOptions,
): readonly FieldError[] {
  if (context === undefined) return [];
  const isDisallowed = context.privileged === true && !features.allowsPrivileged;
  const errors: FieldError[] = [
    ...(isDisallowed ? [forbidden(`${field}.privileged`, 'disallowed by cluster policy')] : []),
    ...idErrors(context.runAsUser, `${field}.runAsUser`),
    ...idErrors(context.runAsGroup, `${field}.runAsGroup`),
  ];
  const { procMount } = context;
  if (procMount !== undefined) {
    errors.push(...optionalOneOf(`${field}.procMount`, procMount, ['Default', 'Unmasked']));
    if (procMount === 'Unmasked' && spec.hostUsers !== false)
      errors.push(invalid(`${field}.procMount`, procMount, '`hostUsers` must be false to use `Unmasked`'));
  }
  errors.push(...seccompErrors(context.seccompProfile, `${field}.seccompProfile`));
  if (context.allowPrivilegeEscalation === false) {
    const shown = internalJson('io.k8s.api.core.v1.SecurityContext', context);
    if (context.privileged === true)
      errors.push(invalid(field, shown, 'cannot set `allowPrivilegeEscalation` to false and `privileged` to true'));
    if (!allowsSysAdmin && (context.capabilities?.add ?? []).includes('CAP_SYS_ADMIN'))
      errors.push(
        invalid(field, shown, 'cannot set `allowPrivilegeEscalation` to false and `capabilities.Add` CAP_SYS_ADMIN'),
      );
  }
  return [
    ...errors,
    ...windowsErrors(context.windowsOptions, `${field}.windowsOptions`),
    ...appArmorErrors(context.appArmorProfile, `${field}.appArmorProfile`),
  ];
}

/** Validates Windows host process containers: all containers must be, and the pod must use the host network. */
export function hostProcessErrors(spec: PodSpec, field: string, { features }: PodOptions): readonly FieldError[] {
  const inherited = spec.securityContext?.windowsOptions?.hostProcess;
  const errors: FieldError[] = [];
  let [all, hosting] = [0, 0];
  for (const list of ['initContainers', 'containers', 'ephemeralContainers'] as const) {
    ((spec[list] ?? []) as readonly Container[]).forEach((container, index) => {
      const own = container.securityContext?.windowsOptions?.hostProcess;
      if (own !== undefined && inherited !== undefined && own !== inherited) {
        errors.push(
          invalid(
            `${field}.${list}[${String(index)}].securityContext.windowsOptions.hostProcess`,
            own,
            `pod hostProcess value must be identical if both are specified, was ${String(inherited)}`,
          ),
        );
      }
      all++;
      if (own ?? inherited ?? false) hosting++;
    });
  }
  if (hosting === 0) return errors;
  if (hosting !== all)
    errors.push(
      invalid(
        field,
        '',
        'If pod contains any hostProcess containers then all containers must be HostProcess containers',
      ),
    );
  if (spec.hostNetwork !== true) {
    errors.push(
      invalid(`${field}.hostNetwork`, false, 'hostNetwork must be true if pod contains any hostProcess containers'),
    );
  }
  if (!features.allowsPrivileged) {
    errors.push(forbidden(field, 'hostProcess containers are disallowed by cluster policy'));
  }
  return errors;
}
