/**
 * Reports whether a node's copy of a file such as /etc/passwd has only the host's lines and those that each boot
 * writes. Such a file is not saved, so that a node on another host gets that host's lines.
 */
export function hasOnlyHostLines(copy: string, host: string, written: RegExp): boolean {
  const lines = new Set(host.split('\n'));
  return copy.split('\n').every((line) => lines.has(line) || written.test(line));
}

/** The lines that each boot writes to these files of a node. */
export const writtenAtBoot = {
  passwd: /^root:.*:\/var\/lib\/root:/,
  hosts: /^[\d.]+ ([mw]\d*-k8s|\S+-(control-plane|worker)\d*|host\.coxswain\.internal( \S+)*)$/,
};
