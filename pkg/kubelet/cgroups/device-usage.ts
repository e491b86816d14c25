import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';

/** The I/O of a cgroup on one block device. */
export interface DeviceUsage {
  /** The major and minor number, such as 254:0. */
  readonly device: string;
  readonly readBytes: number;
  readonly writtenBytes: number;
  readonly reads: number;
  readonly writes: number;
}

/** Returns no devices if the directory is missing or the kernel has no I/O accounting. */
export function readDevices(version: 1 | 2, directory: string | undefined): readonly DeviceUsage[] {
  if (directory === undefined) return [];
  const lines = (file: string): readonly (readonly string[])[] =>
    existsSync(path.join(directory, file))
      ? readFileSync(path.join(directory, file), 'utf8')
          .split('\n')
          .map((line) => line.split(' '))
          .filter(([device = '']) => device.includes(':'))
      : [];
  if (version === 2)
    return lines('io.stat').map(([device = '', ...words]) => {
      const of = (name: string): number =>
        Number(words.find((word) => word.startsWith(`${name}=`))?.slice(name.length + 1) ?? 0);
      return {
        device,
        readBytes: of('rbytes'),
        writtenBytes: of('wbytes'),
        reads: of('rios'),
        writes: of('wios'),
      };
    });
  // One line for each device and operation: "254:0 Read 4096".
  const [bytes = [], counts = []] = ['io_service_bytes', 'io_serviced'].map((name) =>
    lines(`blkio.throttle.${name}_recursive`),
  );
  return [...new Set(bytes.map(([device = '']) => device))].map((device) => {
    const of = (rows: readonly (readonly string[])[], operation: string): number =>
      Number(rows.find((row) => row[0] === device && row[1] === operation)?.[2] ?? 0);
    return {
      device,
      readBytes: of(bytes, 'Read'),
      writtenBytes: of(bytes, 'Write'),
      reads: of(counts, 'Read'),
      writes: of(counts, 'Write'),
    };
  });
}
