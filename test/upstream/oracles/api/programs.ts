import { execFile, spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { gitVersionOf, type KubernetesVersion, kubernetesVersions } from '../../../../pkg/base/kubernetes-version.ts';
import type { Program } from '../oracle.ts';

/** The oldest Go that builds the newest libraries. Go downloads it if another version is installed. */
const toolchain = 'go1.27.3';

/** Without optimization, the libraries compile much faster. With the same flag, all programs share Go's build cache. */
const compilerFlag = '-gcflags=k8s.io/...=-N -l';

function goEnvironment(version: string): Readonly<Record<string, string>> {
  return { GOTOOLCHAIN: toolchain, GOFLAGS: `${process.env['GOFLAGS'] ?? ''} -modfile=${version}.mod` };
}

/** The oracle with the libraries of a Kubernetes version. */
export function programOf(version: string): Program {
  return { directory: import.meta.dirname, args: [compilerFlag, '.'], env: goEnvironment(version) };
}

/** The versions that have a module file, oldest first. The newest may not be supported yet. */
export const moduleVersions: readonly string[] = readdirSync(import.meta.dirname)
  .flatMap((file) => /^(\d+\.\d+)\.mod$/.exec(file)?.[1] ?? [])
  .toSorted();

export const programs: readonly Program[] = moduleVersions.map(programOf);

/** The supported versions for which `buildCommand` works. */
export const commandVersions = kubernetesVersions.filter((version) => moduleVersions.includes(version));

export function isGoInstalled(): boolean {
  return spawnSync('go', ['version']).error === undefined;
}

type Command = 'client-go' | 'crd-server' | 'kubectl';

export function commandFile(name: Command, version: KubernetesVersion): string {
  return path.resolve(import.meta.dirname, '../../../../.cache/oracles', version, name);
}

/** Builds a program of `cmd` with the libraries of a version, and returns its path. The first build takes minutes. */
export async function buildCommand(name: Command, version: KubernetesVersion): Promise<string> {
  const file = commandFile(name, version);
  const linkerFlag = `-ldflags=-s -w -X k8s.io/component-base/version.gitVersion=${gitVersionOf(version)}`;
  await promisify(execFile)('go', ['build', compilerFlag, linkerFlag, '-o', file, `./cmd/${name}`], {
    cwd: import.meta.dirname,
    env: { ...process.env, ...goEnvironment(version) },
  });
  return file;
}
