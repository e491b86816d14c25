import { commandOf, effectiveUser, type Failure, type Join } from './failure.ts';

const withSudo = 'Create the cluster with `sudo`.';

/** What the kernel denies in a user namespace, even to a privileged container. */
const rootOperations: readonly (readonly [pattern: RegExp, operation: string, fix: string])[] = [
  [/\be?bpf(fs)?\b/i, 'use eBPF', withSudo],
  [
    /\b(vm|fs(?![./]mqueue)|kernel(?![./](shm|msg|sem)))[./][a-z]+_\w+/,
    'set a sysctl of the whole kernel',
    'Set it on the host with `sudo sysctl -w`, and remove this step.',
  ],
  [/modprobe|insmod/, 'load a kernel module', 'Load it on the host with `sudo modprobe`, and remove this step.'],
  [/mknod|losetup|\/dev\/loop/, 'use block or loop devices', withSudo],
  [/mount\.nfs|mount .*-t nfs/, 'mount NFS', withSudo],
];

function nodeStatus({ view, context }: Failure) {
  return context.nodes.find(({ name }) => name === view.pod.nodeName)?.object.status;
}

/** Joins an error of a privileged container with the limits of a rootless node. */
export const rootlessCause: Join = ({ kind, line }, failure) => {
  const { view } = failure;
  const user = effectiveUser(view);
  if (view.spec.securityContext?.privileged !== true || user) return undefined;
  const node = `\`${view.pod.nodeName}\``;
  const lacksCgroups = nodeStatus(failure)?.conditions?.some(
    ({ type, status }) => type === 'LimitsNotEnforced' && status === 'True',
  );
  if (lacksCgroups === true && /cgroup/i.test(line))
    return {
      details: `It needs cgroups, but node ${node} is rootless and has none. Delegate them as \`coxswain doctor\` explains, or create the cluster with \`sudo\`.`,
    };
  if (kind !== 'denied' && kind !== 'not-permitted') return undefined;
  // BusyBox's mount does not say what it was mounting.
  const text = line.startsWith('mount: permission denied') ? commandOf(failure).join(' ') : line;
  const [, operation, fix] = rootOperations.find(([pattern]) => pattern.test(text)) ?? [];
  if (operation === undefined) return undefined;
  return {
    details: `On a rootless node, even a privileged container cannot ${operation}. ${fix}`,
    // Otherwise the image may select a user other than root.
    isGuess: lacksCgroups !== true && user === undefined,
  };
};
