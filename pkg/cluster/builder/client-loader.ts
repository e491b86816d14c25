import { existsSync } from 'node:fs';
import path from 'node:path';
import { hostArchitecture } from '../host/architecture.ts';

/**
 * Returns the command that runs one of Docker's clients with the libraries of `rootfs`. The successors of the pinned
 * programs can bring their own, even the C library. The command sees the directory `programs` at `visiblePrograms`.
 */
export function clientLoader(rootfs: string, programs: string, visiblePrograms: string = programs): readonly string[] {
  const { triplet, loader } = hostArchitecture();
  const libraries = (root: string): string => path.resolve(root, 'usr/lib', triplet);
  const hasOwnLoader = existsSync(path.join(libraries(programs), loader));
  return [
    path.join(libraries(hasOwnLoader ? visiblePrograms : rootfs), loader),
    '--library-path',
    `${libraries(visiblePrograms)}:${libraries(rootfs)}`,
  ];
}
