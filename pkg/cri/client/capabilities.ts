import { readFileSync } from 'node:fs';

/** In the order of their numbers in linux/capability.h. */
const names =
  'CHOWN DAC_OVERRIDE DAC_READ_SEARCH FOWNER FSETID KILL SETGID SETUID SETPCAP LINUX_IMMUTABLE NET_BIND_SERVICE NET_BROADCAST NET_ADMIN NET_RAW IPC_LOCK IPC_OWNER SYS_MODULE SYS_RAWIO SYS_CHROOT SYS_PTRACE SYS_PACCT SYS_ADMIN SYS_BOOT SYS_NICE SYS_RESOURCE SYS_TIME SYS_TTY_CONFIG MKNOD LEASE AUDIT_WRITE AUDIT_CONTROL SETFCAP MAC_OVERRIDE MAC_ADMIN SYSLOG WAKE_ALARM BLOCK_SUSPEND AUDIT_READ PERFMON BPF CHECKPOINT_RESTORE'.split(
    ' ',
  );

/** `bounding` is CapBnd in /proc/self/status, `last` the number in /proc/sys/kernel/cap_last_cap. */
export function missingCapabilities(bounding: bigint, last: number): readonly string[] {
  return names.filter((_name, bit) => bit <= last && (bounding & (1n << BigInt(bit))) === 0n);
}

/** Returns all capabilities except the given ones. */
export function otherCapabilities(missing: readonly string[]): readonly string[] {
  return names.filter((name) => !missing.includes(name));
}

/** Returns the capabilities that neither this process nor a container next to it can have. */
export function readMissingCapabilities(): readonly string[] {
  const status = readFileSync('/proc/self/status', 'utf8');
  const bounding = BigInt(`0x${/^CapBnd:\s*([0-9a-f]+)/m.exec(status)?.[1] ?? 'ffffffffffffffff'}`);
  return missingCapabilities(bounding, Number(readFileSync('/proc/sys/kernel/cap_last_cap', 'utf8')));
}
