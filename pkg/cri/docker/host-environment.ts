import { readdirSync, readFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import path from 'node:path';
import { readMissingCapabilities } from '../client/capabilities.ts';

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
  const missing = readMissingCapabilities();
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
