import path from 'node:path';
import type { LayerMount } from '../../cri/client/snapshot-client.ts';

/**
 * Returns the mount(8) arguments for a view of layers. Paths are relative to their common directory, because the kernel
 * limits mount options to one page.
 */
export function layerArguments({ type, source, options }: LayerMount): {
  readonly cwd: string;
  readonly args: readonly string[];
} {
  if (type === 'bind') return { cwd: '/', args: ['-o', 'bind,ro', source] };
  const lower =
    options
      .find((option) => option.startsWith('lowerdir='))
      ?.slice('lowerdir='.length)
      .split(':') ?? [];
  const cwd = path.dirname(path.dirname(lower[0] ?? '/'));
  const short = lower.every((directory) => directory.startsWith(`${cwd}/`)) && cwd !== '/';
  const rest = options.filter((option) => !option.startsWith('lowerdir='));
  const directories = short ? lower.map((directory) => directory.slice(cwd.length + 1)) : lower;
  return {
    cwd: short ? cwd : '/',
    args: ['-t', type, '-o', [...new Set(['ro', ...rest]), `lowerdir=${directories.join(':')}`].join(','), source],
  };
}
