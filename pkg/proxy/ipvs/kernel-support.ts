import { writeFileSync } from 'node:fs';
import type { CommandRunner } from '../../base/iptables/iptables.ts';
import type { ProxySettings } from '../settings.ts';

interface Trial {
  /** The feature to report as missing if the first command fails. */
  readonly part: string;
  readonly program: string;
  readonly args: readonly string[];
  readonly undo?: readonly string[];
}

/** A firewall mark that no packet has. */
const unusedMark = '4294967294';

const trials = (scheduler: string): readonly Trial[] => [
  { part: 'ip_vs', program: 'ipvsadm', args: ['-Ln'] },
  {
    part: `ip_vs_${scheduler}`,
    program: 'ipvsadm',
    args: ['-A', '-f', unusedMark, '-s', scheduler],
    undo: ['-D', '-f', unusedMark],
  },
  {
    part: 'dummy',
    program: 'ip',
    args: ['link', 'add', 'kube-ipvs-try', 'type', 'dummy'],
    undo: ['link', 'delete', 'kube-ipvs-try'],
  },
  ...['hash:ip', 'hash:ip,port', 'hash:ip,port,ip', 'hash:ip,port,net'].map((type) => ({
    part: `ip_set_${type.replace(':', '_').replaceAll(',', '')}`,
    program: 'ipset',
    args: ['create', 'KUBE-TRY', type],
    undo: ['destroy', 'KUBE-TRY'],
  })),
];

/**
 * Probes each required kernel feature, which loads its module, and returns the names of missing modules and commands.
 */
export async function missingParts(
  scheduler: string,
  run: CommandRunner,
  writeSetting: typeof writeFileSync = writeFileSync,
): Promise<readonly string[]> {
  const missing: string[] = [];
  for (const { part, program, args, undo } of trials(scheduler)) {
    // Leftovers of a process that was killed during the probe would look like a failure.
    if (undo !== undefined) await run(program, undo, '').catch(() => undefined);
    const result = await run(program, args, '').catch(() => undefined);
    if (result === undefined) missing.push(`the ${program} command`);
    else if (result.code !== 0) missing.push(part);
    else if (undo !== undefined) await run(program, undo, '');
  }
  if (missing.length > 0) return [...new Set(missing)];
  try {
    // Without it, connections that IPVS forwards cannot be masqueraded.
    writeSetting('/proc/sys/net/ipv4/vs/conntrack', '1');
  } catch {
    return ['ip_vs with CONFIG_IP_VS_NFCT'];
  }
  return [];
}

/** Sets how long IPVS remembers an idle connection; 0 keeps the present value. */
export async function setConnectionTimeouts(
  { tcpMs, tcpFinMs, udpMs }: ProxySettings['ipvs'],
  run: CommandRunner,
): Promise<void> {
  const seconds = [tcpMs, tcpFinMs, udpMs].map((ms) => String(Math.ceil(ms / 1000)));
  if (seconds.every((value) => value === '0')) return;
  const { code, stderr } = await run('ipvsadm', ['--set', ...seconds], '');
  if (code !== 0) throw new Error(`ipvsadm --set ${seconds.join(' ')}: ${stderr.trim()}`);
}
