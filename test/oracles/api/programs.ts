import { readdirSync } from 'node:fs';
import type { Program } from '../oracle.ts';

/** The oldest Go that builds the newest libraries. Go downloads it if another version is installed. */
const toolchain = 'go1.27.3';

/** The program with the libraries of a Kubernetes version. Without optimization, they compile much faster. */
export function programOf(version: string): Program {
  return {
    directory: __dirname,
    args: ['-gcflags=k8s.io/...=-N -l', '.'],
    env: { GOTOOLCHAIN: toolchain, GOFLAGS: `${process.env['GOFLAGS'] ?? ''} -modfile=${version}.mod` },
  };
}

/** The versions that have a module file, oldest first. */
export const moduleVersions: readonly string[] = readdirSync(__dirname)
  .flatMap((file) => /^(\d+\.\d+)\.mod$/.exec(file)?.[1] ?? [])
  .toSorted();

export const programs: readonly Program[] = moduleVersions.map(programOf);
