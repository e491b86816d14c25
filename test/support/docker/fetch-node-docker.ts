/** Usage: tsx fetch-node-docker.ts DIRECTORY. Unpacks the Docker Engine that nodes get, unless it is there. */
import { existsSync } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { addPackages } from '../../../pkg/cluster/rootfs/build-rootfs.ts';

async function fetchDocker(target: string): Promise<void> {
  if (existsSync(target)) return;
  const fresh = `${target}.new`;
  await rm(fresh, { recursive: true, force: true });
  await addPackages('docker', fresh, { cache: fresh, deployDirectory: 'deploy', progress: () => undefined });
  await rename(fresh, target);
}

void fetchDocker(path.resolve(process.argv[2] ?? ''));
