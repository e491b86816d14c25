import { ClusterError } from '../model/contracts/cluster-error.ts';

export interface Architecture {
  readonly debian: string;
  /** The directory of libraries below /usr/lib. */
  readonly triplet: string;
  /** The file name of the dynamic loader. */
  readonly loader: string;
  /** Where executables expect the loader. */
  readonly loaderDirectory: string;
}

const architectures: Readonly<Record<string, Architecture>> = {
  x64: { debian: 'amd64', triplet: 'x86_64-linux-gnu', loader: 'ld-linux-x86-64.so.2', loaderDirectory: 'usr/lib64' },
  arm64: { debian: 'arm64', triplet: 'aarch64-linux-gnu', loader: 'ld-linux-aarch64.so.1', loaderDirectory: 'usr/lib' },
};

export function hostArchitecture(): Architecture {
  const found = architectures[process.arch];
  if (found === undefined)
    throw new ClusterError('boot-failed', `nodes cannot run on ${process.arch}`, 'use an x86-64 or arm64 host');
  return found;
}
