import { readdirSync, readFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import path from 'node:path';

/** The host's capabilities and this runtime's settings. */
export interface HostEnvironment {
  readonly pauseImage: string;
  /** Capabilities that root does not have here, as in most containers. Docker's own privileged mode fails without them. */
  readonly missingCapabilities: readonly string[];
  /** Capabilities that the engine has rejected as unknown, because it predates them. */
  readonly unknownCapabilities: Set<string>;
  /** Scores below this one need CAP_SYS_RESOURCE. */
  readonly oomScoreMin: number;
  /** The host's memory. */
  readonly memoryBytes: number;
  readonly readProfile: (file: string) => string;
  /** Paths of all device files, for privileged containers. */
  readonly devices: () => readonly string[];
}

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

/** Each container has its own instances of these. */
const ownDevices = new Set(['pts', 'shm', 'fd', 'mqueue', 'console', 'ptmx']);

function listDevices(directory: string): readonly string[] {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    if (ownDevices.has(entry.name)) return [];
    const file = path.join(directory, entry.name);
    if (entry.isDirectory()) return listDevices(file);
    return entry.isCharacterDevice() || entry.isBlockDevice() ? [file] : [];
  });
}

export function readHostEnvironment(pauseImage: string): HostEnvironment {
  const status = readFileSync('/proc/self/status', 'utf8');
  const bounding = BigInt(`0x${/^CapBnd:\s*([0-9a-f]+)/m.exec(status)?.[1] ?? 'ffffffffffffffff'}`);
  const missing = missingCapabilities(bounding, Number(readFileSync('/proc/sys/kernel/cap_last_cap', 'utf8')));
  return {
    pauseImage,
    missingCapabilities: missing,
    unknownCapabilities: new Set(),
    oomScoreMin: missing.includes('SYS_RESOURCE') ? Number(readFileSync('/proc/self/oom_score_adj', 'utf8')) : -1000,
    memoryBytes: totalmem(),
    readProfile: (file) => readFileSync(file, 'utf8'),
    devices: () => listDevices('/dev'),
  };
}
