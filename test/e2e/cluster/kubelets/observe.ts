import type { ContainerStatus, Pod } from '../../../../pkg/generated/types/core-v1.ts';
import { driver, tryKubectl } from '../cluster.ts';
import type { Plan } from './generate-lifecycle.ts';
import type { GeneratedPod } from './generate-pod.ts';

export function containerStatuses({ status }: Pod): readonly ContainerStatus[] {
  return [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
}

export function hasEnded({ status }: Pod): boolean {
  return status?.phase === 'Succeeded' || status?.phase === 'Failed';
}

/** Whether the pod has reached the state in which it stays until it is updated or deleted. */
export function hasSettled({ plans, fault }: GeneratedPod, pod: Pod): boolean {
  const statuses = containerStatuses(pod);
  if (fault !== undefined)
    return statuses[0]?.state?.waiting?.reason === (fault === 'FailedMount' ? 'ContainerCreating' : fault);
  const ends =
    plans.some(({ role, last }) => role === 'init' && last !== 0) ||
    plans.every(({ role, last }) => role !== 'main' || last !== 'runs');
  if (ends) return hasEnded(pod) && statuses.every(({ state }) => state?.running === undefined);
  const isAtLast = ({ name, restarts, last, isReady }: Plan): boolean => {
    const status = statuses.find((each) => each.name === name);
    if (status?.restartCount !== restarts.length) return false;
    if (last !== 'runs') return status.state?.terminated !== undefined;
    return status.state?.running !== undefined && status.started === true && status.ready === isReady;
  };
  return plans.every(isAtLast);
}

/** Replaces what differs between any two runs of a pod. An image's ID and name depend on what its node has pulled. */
export function anonymize(text: string, { metadata, status }: Pod): string {
  const names = [
    [metadata.uid, 'UID'],
    [metadata.namespace, 'NAMESPACE'],
    ...driver.nodes().flatMap(({ name, ip }) => [[name, 'NODE'] as const, [ip, 'NODE_IP'] as const]),
    [status?.podIP, 'POD_IP'],
  ] as const;
  return names
    .reduce((all, [from, to]) => (from === undefined ? all : all.replace(new RegExp(`${from}(?!\\d)`, 'g'), to)), text)
    .replace(/\.\.\d{4}(_\d\d){5}\.\d+/g, '..TIME')
    .replace(/kube-api-access-\w{5}/g, 'kube-api-access')
    .replace(/eyJ[\w-]+\.[\w-]+\.[\w-]+/g, 'TOKEN')
    .replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, 'TIME')
    .replace(/(?<=(imageID|\.image) = ")[^"]*(busybox|sha256:)[^"]*/, 'IMAGE')
    .replace(/containerd:\/\/\w{64}/g, 'CONTAINER');
}

/** Flattens a value to one line for each leaf. Items of lists are identified by their name or type, if they have one. */
export function flatten(value: unknown, at: string): readonly string[] {
  if (typeof value !== 'object' || value === null) return [`${at} = ${JSON.stringify(value)}`];
  return Object.entries(value).flatMap(([key, item]: [string, { name?: string; type?: string } | null]) =>
    flatten(item, `${at}.${Array.isArray(value) ? (item?.type ?? item?.name ?? key) : key}`),
  );
}

/** Prints sections that start with `==> NAME <==`, as `head` does. Errors, such as a denied read, are results too. */
const viewScript = `exec 2>&1
echo '==> id <=='; id; hostname; pwd
echo '==> mounts <=='; awk '$2 ~ "^/(m/|etc/|var/run/|run/|dev/termination-log)" { print $2, $3, $4 }' /proc/mounts
echo '==> entries <=='; find /m /var/run/secrets /etc/hosts /dev/termination-log -exec stat -c '%N %F %a %u:%g' {} +
find /etc/hosts /etc/resolv.conf /m /var/run/secrets /state -type f -exec head -v -c 4000 {} + 2> /dev/null
true`;

/** Returns what a running container sees, one fact in each line. */
export async function containerView(pod: Pod, container: string): Promise<readonly string[]> {
  const { namespace = '', name = '' } = pod.metadata;
  const command = ['exec', `--namespace=${namespace}`, name, `--container=${container}`, '--', 'sh', '-c', viewScript];
  const { code, stdout, stderr } = await tryKubectl(command);
  // The namespace keeps two failures from counting as agreement.
  if (code !== 0) return [`${container}: exec failed in ${namespace}: ${stderr}`];
  const [, ...parts] = anonymize(stdout, pod).split(/\n?==> (.*) <==\n/);
  return parts.flatMap((title, index) => {
    if (index % 2 === 1) return [];
    const text = parts[index + 1] ?? '';
    if (!/^(mounts|entries|.*\.env)$/.test(title))
      return [`${container} ${title}: ${JSON.stringify(sortOptions(text))}`];
    return text.split('\n').flatMap((line) => (line === '' ? [] : [`${container} ${title}: ${line}`]));
  });
}

/** Upstream merges the options of resolv.conf in a Go map, so their order is random. */
function sortOptions(text: string): string {
  return text.replace(/(?<=^options ).*/m, (options) => options.split(' ').sort().join(' '));
}
