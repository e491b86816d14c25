/** Guides for kubeadm replace containerd's configuration. containerd then starts, but may be unable to run pods. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { attempt } from '../../../base/errors.ts';
import type { CommandContext } from '../command.ts';
import { readServiceState } from '../units/service-state.ts';

const configFile = '/etc/containerd/config.toml';
/** Each boot writes this copy too. */
const originalFile = `${configFile}.original`;

/** The settings with which the node's own configuration adapts containerd to it, and what happens without them. */
const consequences: Readonly<Record<string, string>> = {
  'BinaryName = "crun-rootless"': 'no container can start in a cluster without root',
  'restrict_oom_score_adj = true': 'no pod can start, because this node may not lower OOM scores',
  'disable_apparmor = true': 'no container can start if the host has AppArmor',
  'config_path = "/etc/containerd/certs.d"': "pulls bypass the cluster's registry settings",
};

/** `effective` is the output of "containerd config dump", and `original` is the configuration of the last boot. */
export function configWarnings(effective: string, original: string): readonly string[] {
  const settings = effective.replaceAll("'", '"');
  const problems = Object.entries(consequences)
    .filter(([line]) => original.includes(line) && !settings.includes(line))
    .map(([line, consequence]) => `Without ${line}, ${consequence}.`);
  if (settings.includes('SystemdCgroup = true')) {
    problems.unshift('With SystemdCgroup = true, no new pod can start, because this node has no systemd.');
  }
  if (problems.length === 0) return [];
  return [
    "Warning: containerd's configuration does not fit this node.",
    ...problems.map((problem) => `  ${problem}`),
    `To restore ${configFile}, run: cp ${originalFile} ${configFile} && systemctl restart containerd`,
    'Keep your own settings in /etc/containerd/conf.d/*.toml, without SystemdCgroup.',
  ];
}

/** Prints what is wrong with the configuration of the running containerd. */
export function checkContainerdConfig({ root, printError }: CommandContext): void {
  const { mainPid } = readServiceState(root, 'containerd');
  const [program, ...args] =
    attempt(() => readFileSync(`/proc/${mainPid}/cmdline`, 'utf8').split('\0').slice(0, -1)) ?? [];
  if (program?.endsWith('containerd') !== true) return;
  // containerd itself resolves --config, the imports and the versions of the format.
  const { status, stdout } = spawnSync(program, [...args, 'config', 'dump'], { encoding: 'utf8', timeout: 30_000 });
  if (status !== 0) return;
  for (const line of configWarnings(stdout, root.read(originalFile))) printError(line);
}
