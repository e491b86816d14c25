import type { LinuxContainerSecurityContext, SecurityProfile } from '../../generated/grpc/cri.ts';
import type { AppArmorProfile, Container, EphemeralContainer, Pod } from '../../generated/types/core-v1.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import { formatPod } from '../contracts/labels.ts';
import { latestContainer, type PodRuntimeState } from './runtime-state.ts';
import { namespaceOptions, seccompProfile, supplementalGroups } from './sandbox-config.ts';
import { assertMappedIds, type IdRules } from './unmapped-ids.ts';

/** Parts of /proc and /sys that are hidden from or read-only for unprivileged containers. */
const maskedPaths = [
  '/proc/asound',
  '/proc/acpi',
  '/proc/interrupts',
  '/proc/kcore',
  '/proc/keys',
  '/proc/latency_stats',
  '/proc/timer_list',
  '/proc/timer_stats',
  '/proc/sched_debug',
  '/proc/scsi',
  '/sys/firmware',
  '/sys/devices/virtual/powercap',
];
const readonlyPaths = ['/proc/bus', '/proc/fs', '/proc/irq', '/proc/sys', '/proc/sysrq-trigger'];

export const appArmorAnnotationPrefix = 'container.apparmor.security.beta.kubernetes.io/';
const uidMax = 2 ** 31 - 1;

/** Node-level security settings. */
export interface SecurityRules extends IdRules {
  /** The directory of Localhost seccomp profiles. */
  readonly seccompRoot: string;
  /** Whether containers without a profile get the runtime's own. */
  readonly seccompDefault: boolean;
  /** Paths to mask that exist only on some hosts. */
  readonly hostMaskedPaths?: readonly string[];
  /** The capabilities that the node itself lacks. */
  readonly missingCapabilities?: readonly string[] | undefined;
}

/** The user of an image: a uid or a name. */
export interface ImageUser {
  readonly uid: number | undefined;
  readonly username: string;
}

/**
 * Returns the CRI security context of one container; its own settings override the pod's. Throws `configError` if
 * runAsNonRoot is violated, or if the node lacks one of the container's IDs or capabilities.
 */
export function containerSecurity(
  pod: Pod,
  container: Container,
  image: ImageUser,
  rules: SecurityRules,
): LinuxContainerSecurityContext {
  const { seccompRoot, seccompDefault, hostMaskedPaths = [], missingCapabilities = [] } = rules;
  const own = container.securityContext;
  const whole = pod.spec.securityContext;
  const runAsUser = own?.runAsUser ?? whole?.runAsUser;
  const runAsGroup = own?.runAsGroup ?? whole?.runAsGroup;
  if (own?.runAsNonRoot ?? whole?.runAsNonRoot) assertNotRoot(pod, container, runAsUser, image);
  const privileged = own?.privileged === true;
  const unmasked = own?.procMount === 'Unmasked' || privileged;
  const { add = [], drop = [] } = own?.capabilities ?? {};
  if (!privileged) assertCapabilities(add, drop, missingCapabilities);
  const security: LinuxContainerSecurityContext = {
    namespace_options: namespaceOptions(pod),
    privileged,
    readonly_rootfs: own?.readOnlyRootFilesystem === true,
    no_new_privs: own?.allowPrivilegeEscalation === false,
    seccomp: privileged
      ? { profile_type: 'Unconfined' }
      : seccompProfile(
          own?.seccompProfile ?? whole?.seccompProfile ?? (seccompDefault ? { type: 'RuntimeDefault' } : undefined),
          seccompRoot,
        ),
    ...labels({
      appArmorProfile: own?.appArmorProfile ?? annotatedAppArmor(pod, container) ?? whole?.appArmorProfile,
      seLinuxOptions: own?.seLinuxOptions ?? whole?.seLinuxOptions,
    }),
    ...supplementalGroups(pod),
    capabilities: { add_capabilities: add, drop_capabilities: drop },
    ...(runAsUser === undefined ? imageUser(image) : { run_as_user: { value: runAsUser } }),
    ...(runAsGroup === undefined ? {} : { run_as_group: { value: runAsGroup } }),
    ...(unmasked ? {} : { masked_paths: [...maskedPaths, ...hostMaskedPaths], readonly_paths: readonlyPaths }),
  };
  assertMappedIds(pod, security, rules);
  return security;
}

/**
 * Lets an ephemeral container (`kubectl debug --target`) share the process namespace of its target. Throws
 * `configError` if the target does not exist.
 */
export function shareTargetProcesses(
  security: LinuxContainerSecurityContext,
  container: Container & Partial<EphemeralContainer>,
  state: PodRuntimeState,
): LinuxContainerSecurityContext {
  const { targetContainerName: name = '' } = container;
  if (name === '' || security.namespace_options?.pid !== 'CONTAINER') return security;
  const target = latestContainer(state, name);
  if (target === undefined) throw new KubeletError('configError', `unable to find target container ${name}`);
  return { ...security, namespace_options: { ...security.namespace_options, pid: 'TARGET', target_id: target.id } };
}

/** Returns the container's security module labels. A kernel without those modules ignores them. */
function labels({
  appArmorProfile: profile,
  seLinuxOptions: options,
}: Pick<NonNullable<Container['securityContext']>, 'appArmorProfile' | 'seLinuxOptions'>): Pick<
  LinuxContainerSecurityContext,
  'apparmor' | 'selinux_options'
> {
  return {
    ...(profile === undefined ? {} : { apparmor: appArmor(profile) }),
    ...(options === undefined ? {} : { selinux_options: options }),
  };
}

/** The API server copies this deprecated annotation to the field, but not for static pods or ephemeral containers. */
function annotatedAppArmor({ metadata }: Pod, { name }: Container): AppArmorProfile | undefined {
  const value = metadata.annotations?.[`${appArmorAnnotationPrefix}${name}`] ?? '';
  if (value === 'runtime/default') return { type: 'RuntimeDefault' };
  if (value === 'unconfined') return { type: 'Unconfined' };
  return value.startsWith('localhost/')
    ? { type: 'Localhost', localhostProfile: value.slice('localhost/'.length) }
    : undefined;
}

function appArmor({ type, localhostProfile = '' }: AppArmorProfile): SecurityProfile {
  if (type === 'Localhost' && localhostProfile === '')
    throw new KubeletError('configError', 'localhostProfile must be set if appArmorProfile type is Localhost.');
  if (type === 'Localhost') return { profile_type: 'Localhost', localhost_ref: localhostProfile };
  return { profile_type: type === 'RuntimeDefault' ? 'RuntimeDefault' : 'Unconfined' };
}

function imageUser(image: ImageUser): Partial<LinuxContainerSecurityContext> {
  if (image.uid === undefined && image.username !== '') return { run_as_username: image.username };
  // Set the user even for root, because runtimes reject a group without a user.
  return { run_as_user: { value: image.uid ?? 0 } };
}

/** The runtime would fail too, but with "operation not permitted" and no name. */
function assertCapabilities(add: readonly string[], drop: readonly string[], missing: readonly string[]): void {
  const isIn = (names: readonly string[], wanted: string): boolean =>
    names.some((name) => name.toUpperCase() === wanted);
  const unavailable = missing.filter((name) => isIn(add, name) && !isIn(drop, name));
  if (unavailable.length === 0) return;
  throw new KubeletError(
    'configError',
    `cannot add ${unavailable.join(', ')}: the node itself lacks that. Remove it from capabilities.add, or grant it to the container in which the cluster runs`,
  );
}

function assertNotRoot(pod: Pod, container: Container, runAsUser: number | undefined, image: ImageUser): void {
  const where = `(pod: "${formatPod(pod)}", container: ${container.name})`;
  if (runAsUser === 0) throw new KubeletError('configError', `container's runAsUser breaks non-root policy ${where}`);
  if (runAsUser !== undefined) return;
  if (image.uid === 0 || (image.uid === undefined && image.username === ''))
    throw new KubeletError('configError', `container has runAsNonRoot and image will run as root ${where}`);
  if (image.uid === undefined) {
    throw new KubeletError(
      'configError',
      `container has runAsNonRoot and image has non-numeric user (${image.username}), cannot verify user is non-root ${where}`,
    );
  }
  // The runtime truncates it to 32 bits, which can give 0.
  if (image.uid < 0 || image.uid > uidMax)
    throw new KubeletError(
      'configError',
      `container has runAsNonRoot and image has an invalid user id (${image.uid}). (Must be 1-(${uidMax})): must be between 0 and ${uidMax}, inclusive ${where}`,
    );
}
