/**
 * Whether a machine's copy of a file of its host, such as /etc/passwd, has nothing but the host's lines and what each boot
 * writes. A machine on another host gets that one's lines then.
 */
export function hasOnlyHostLines(own: string, host: string, written: RegExp): boolean {
  const lines = new Set(host.split('\n'));
  return own.split('\n').every((line) => lines.has(line) || written.test(line));
}

/** What `deploy/node/inside.sh` writes to these files of each machine. */
export const writtenAtBoot = {
  passwd: /^root:.*:\/var\/lib\/root:/,
  hosts: /^192\.168\.1\.\d+ [mw]\d*-k8s$/,
};
