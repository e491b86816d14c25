import { readValue } from './proc.ts';

// In a user namespace, the kernel allows a new proc or sysfs mount only if it has the atime options of the host's. The
// default is relatime, but WSL, for example, uses noatime. The mount command passes them in time only with
// LIBMOUNT_FORCE_MOUNT2=always.

const mountPoints = { proc: '/proc', sysfs: '/sys' } as const;
type KernelFileSystem = keyof typeof mountPoints;

/** Returns the atime options of the host's /proc or /sys. `mounts` has the format of /proc/self/mounts. */
export function atimeOptions(type: KernelFileSystem, mounts = readValue('/proc/self/mounts')): string {
  const [, , , options = 'relatime'] =
    mounts
      .split('\n')
      .map((line) => line.split(' '))
      .findLast((fields) => fields[1] === mountPoints[type] && fields[2] === type) ?? [];
  const present = options.split(',');
  // The kernel does not list strictatime.
  const mode = present.find((option) => option === 'noatime' || option === 'relatime') ?? 'strictatime';
  return present.includes('nodiratime') ? `${mode},nodiratime` : mode;
}

/** Returns the sed commands that add these options to a container's config.json. Most hosts need none. */
export function atimeSpecEdits(mounts = readValue('/proc/self/mounts')): readonly string[] {
  return (['proc', 'sysfs'] as const).flatMap((type) => {
    const options = atimeOptions(type, mounts);
    if (options === 'relatime') return [];
    return [`s/"type":"${type}","source":"${type}","options":\\[/&"${options.replace(',', '","')}",/g`];
  });
}
