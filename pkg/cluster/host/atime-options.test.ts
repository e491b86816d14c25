import { execFileSync } from 'node:child_process';
import { atimeOptions, atimeSpecEdits } from './atime-options.ts';

const mounts = (proc: string, sys: string): string =>
  `proc /proc proc rw,relatime 0 0\nproc /proc proc ${proc} 0 0\nsysfs /sys sysfs ${sys} 0 0\nproc /mnt proc rw 0 0`;

test.each([
  ['rw,nosuid,relatime', 'relatime'],
  ['rw,nosuid,nodev,noexec,noatime', 'noatime'],
  ['rw,nodiratime,relatime', 'relatime,nodiratime'],
  ['rw', 'strictatime'],
])('a host whose /proc has %s needs %s', (options, needed) => {
  expect(atimeOptions('proc', mounts(options, 'rw,relatime'))).toBe(needed);
  expect(atimeOptions('sysfs', mounts(options, 'rw,relatime'))).toBe('relatime');
});

test("a container's mounts get the host's options, unless those are the default", () => {
  expect(atimeSpecEdits(mounts('rw,relatime', 'rw,relatime'))).toEqual([]);
  const spec = (proc: readonly string[], sysfs: readonly string[]): string =>
    JSON.stringify(
      Object.entries({ proc, sysfs, tmpfs: [] }).map(([type, more]) => ({
        type,
        source: type,
        options: [...more, 'nodev'],
      })),
    );
  const script = atimeSpecEdits(mounts('rw,noatime', 'rw,noatime,nodiratime')).join('\n');
  expect(execFileSync('sed', [script], { input: spec([], []), encoding: 'utf8' }).trim()).toBe(
    spec(['noatime'], ['noatime', 'nodiratime']),
  );
});
