import { patchTemplateCommand } from '../rules/commands.ts';
import { containerPatch, type ContainerView } from '../rules/containers.ts';
import { codeList } from '../rules/problem.ts';
import { effectiveUser, userOf, type Cause, type Failure, type Join } from './failure.ts';
import { listenersOf } from './listeners.ts';

/** The capabilities that containerd and Docker grant by default, of those that the table below uses. */
const defaults = 'CHOWN DAC_OVERRIDE FOWNER KILL MKNOD NET_BIND_SERVICE NET_RAW SETGID SETUID SYS_CHROOT'.split(' ');

/** Operations as programs name them, and the capabilities that they need. */
const operations: readonly (readonly [RegExp, readonly string[]])[] = [
  // A server that changes the owner of its files also switches to that user.
  [/chown|changing ownership/i, ['CHOWN', 'SETGID', 'SETUID']],
  [/set(re?s?|e)?[ug]id|setgroups|set groups|initgroups|switching to|su-exec|gosu|\bsu: /i, ['SETGID', 'SETUID']],
  [/chmod|changing permissions/i, ['FOWNER']],
  [/\b(bind|listen)\b|SocketException \(13\)/i, ['NET_BIND_SERVICE']],
  [/chroot/i, ['SYS_CHROOT']],
  [/mknod/i, ['MKNOD']],
  [/iptables|\bnft\b|RTNETLINK|SIOC[A-Z]+|TUNSETIFF|^ip: /i, ['NET_ADMIN']],
  [/\bping\b|raw socket|tcpdump/i, ['NET_RAW']],
  [/\bu?mount\b|sethostname|unshare/i, ['SYS_ADMIN']],
  [/mlock|lock memory|memory lock/i, ['IPC_LOCK']],
  [/setrlimit|ulimit/i, ['SYS_RESOURCE']],
  [/setpriority|\b(re)?nice\b/i, ['SYS_NICE']],
  [/ptrace/i, ['SYS_PTRACE']],
  [/set date|settime/i, ['SYS_TIME']],
  [/\bkill\b/i, ['KILL']],
];

export function lacksCapability({ spec }: ContainerView, capability: string): boolean {
  const { privileged, capabilities } = spec.securityContext ?? {};
  const lists = (names: readonly string[] = []): boolean =>
    names.some((name) => ['ALL', capability].includes(name.toUpperCase()));
  return !privileged && !lists(capabilities?.add) && (lists(capabilities?.drop) || !defaults.includes(capability));
}

function refusedRoot(view: ContainerView): Cause {
  if (userOf(view) === 0) return { details: 'It refuses to run as root, but has `runAsUser: 0`. Use its own UID.' };
  const skipped = view.spec.command?.length
    ? " `command` replaces the image's entrypoint, which may be what switches the user. In that case, use `args`."
    : '';
  return { details: `It refuses to run as root, and the pod sets no \`runAsUser\`.${skipped}` };
}

/** Explains an executable that cannot get the privileges of its setuid bit or its file capabilities. */
function blockedExecutable(line: string, { spec }: ContainerView): Cause | undefined {
  const { allowPrivilegeEscalation, capabilities } = spec.securityContext ?? {};
  if (/no new privileges|effective uid is not 0/.test(line) && allowPrivilegeEscalation === false)
    return { details: '`allowPrivilegeEscalation: false` disables setuid programs such as `sudo`.' };
  const path = /\bexec:? (\/[\w./-]+): operation not permitted/i.exec(line)?.[1];
  if (path === undefined || !capabilities?.drop?.length) return undefined;
  return {
    details: `The kernel does not start \`${path}\`, because the file has a capability that \`capabilities.drop\` removes. Add it back. For a server, it is usually \`NET_BIND_SERVICE\`.`,
  };
}

/** Joins a forbidden operation with the container's capabilities and user. */
export const privilegeCause: Join = ({ kind, line, paths }, { view, workload, context }) => {
  if (kind === 'no-user' && userOf(view))
    return {
      details: `\`runAsUser: ${userOf(view)}\` has no entry in the image's \`/etc/passwd\`. Use a UID that the image defines.`,
    };
  if (kind === 'as-root') return refusedRoot(view);
  const blocked = kind === 'not-permitted' ? blockedExecutable(line, view) : undefined;
  if (blocked !== undefined) return blocked;
  if (kind !== 'not-permitted' && (kind !== 'denied' || paths.some((path) => path.startsWith('/')))) return undefined;
  // Python names neither a path nor an operation if it cannot listen.
  const bindsLowPort =
    /\[Errno 13\] Permission denied$/.test(line) && listenersOf(view, context.related).some(({ port }) => port < 1024);
  const [, needed] = operations.find(([pattern]) => pattern.test(bindsLowPort ? 'bind' : line)) ?? [];
  const user = effectiveUser(view);
  const { drop = [], add = [] } = view.spec.securityContext?.capabilities ?? {};
  if (needed === undefined)
    return drop.length === 0
      ? undefined
      : { details: `The container drops the capabilities ${codeList(drop)}.`, isGuess: true };
  const [first = ''] = needed;
  if (first === 'NET_BIND_SERVICE' && Number(/:(\d+)\b(?![:.])/.exec(line.replace(/\d\d:\d\d:\d\d/, ''))?.[1]) >= 1024)
    return undefined;
  // Root has this capability unless it is dropped.
  if (user || (user === undefined && first === 'NET_BIND_SERVICE' && !lacksCapability(view, first))) {
    const remedy =
      first === 'NET_BIND_SERVICE'
        ? 'Listen on a port from 1024 up, or set the sysctl `net.ipv4.ip_unprivileged_port_start`.'
        : 'Run it as root, or use an image that is built for a non-root user.';
    const ineffective = add.length > 0 ? ' Added capabilities take effect only for root.' : '';
    return {
      details: `The operation needs the capability \`${first}\`, but the container runs as ${user ? `user ${user}` : 'a user other than root'}.${ineffective} ${remedy}`,
    };
  }
  const missing = needed.filter((capability) => lacksCapability(view, capability));
  if (!missing.includes(first) && first !== 'SETGID') return undefined;
  if (missing.length === 0) return undefined;
  const why = defaults.includes(first)
    ? `\`capabilities.drop\` has ${codeList(drop)}`
    : 'containers lack it by default';
  const securityContext = { capabilities: { add: [...add, ...missing] } };
  return {
    details: `The operation needs the capability \`${missing[0]}\`, but ${why}. Add ${codeList(missing)} to \`capabilities.add\`.`,
    suggestion: patchTemplateCommand(workload, containerPatch(view, { securityContext })),
  };
};

/** Lists the settings that can make a program fail which works with the defaults. */
export function restrictions({ view }: Failure): Cause | undefined {
  const { readOnlyRootFilesystem, capabilities, seccompProfile } = view.spec.securityContext ?? {};
  const profile = (seccompProfile ?? view.pod.pod.spec?.securityContext?.seccompProfile)?.localhostProfile;
  const settings = [
    readOnlyRootFilesystem === true && 'readOnlyRootFilesystem',
    Boolean(capabilities?.drop?.length) && 'capabilities.drop',
    profile !== undefined && `localhostProfile: ${profile}`,
  ].filter((one) => one !== false);
  return settings.length === 0 ? undefined : { details: `Its security context has ${codeList(settings)}.` };
}
