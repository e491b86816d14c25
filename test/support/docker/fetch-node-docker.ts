/**
 * Usage: node fetch-node-docker.ts DIRECTORY
 *
 * Unpacks the Docker Engine that nodes get, unless it is there. DIRECTORY/helpers gets the programs that the engine
 * and its sandbox start, so that the host needs none of them. Run "coxswain internal build-images" first.
 */
import { existsSync } from 'node:fs';
import { mkdir, rename, rm, symlink } from 'node:fs/promises';
import path from 'node:path';
import { addPackages } from '../../../pkg/cluster/rootfs/build-rootfs.ts';
import { runcPackages, unpackPinned } from '../pinned-tools.ts';

async function fetchDocker(target: string): Promise<void> {
  if (existsSync(target)) return;
  const fresh = `${target}.new`;
  await rm(fresh, { recursive: true, force: true });
  await addPackages('docker', fresh, { cache: fresh, deployDirectory: 'deploy', progress: () => undefined });
  await rename(fresh, target);
}

async function linkHelpers(target: string): Promise<void> {
  await unpackPinned(runcPackages, path.join(target, 'runc'));
  const nodePrograms = path.resolve('.coxswain/cache/rootfs/usr/bin');
  const withOwnLibraries = path.join(import.meta.dirname, 'node-program.sh');
  const programs = {
    containerd: path.join(nodePrograms, 'containerd'),
    'containerd-shim-runc-v2': path.join(nodePrograms, 'containerd-shim-runc-v2'),
    'docker-init': path.join(nodePrograms, 'tini-static'),
    iptables: withOwnLibraries,
    runc: path.join(target, 'runc/usr/sbin/runc'),
    // The sandbox needs these.
    'tini-static': path.join(nodePrograms, 'tini-static'),
    hostname: withOwnLibraries,
    ip: withOwnLibraries,
  };
  const helpers = path.join(target, 'helpers');
  await rm(helpers, { recursive: true, force: true });
  await mkdir(helpers);
  for (const [name, program] of Object.entries(programs)) await symlink(program, path.join(helpers, name));
}

const directory = path.resolve(process.argv[2] ?? '');
void fetchDocker(directory).then(() => linkHelpers(directory));
