/** Runs in the cluster's container, and turns the copies of the nodes' containers into a stopped cluster. */
import { lstatSync } from 'node:fs';
import { chmod, mkdir, readFile, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { makeReadableDirectory } from '../../../base/files/readable-directory.ts';
import { replaceFile } from '../../../base/files/replace-file.ts';
import { must } from '../../../base/assert.ts';
import type { Progress } from '../../model/contracts/progress.ts';
import { apiPort, isControlPlane } from '../../model/contracts/topology.ts';
import { specOfRanges, withChanges } from '../../model/settings/cluster-spec.ts';
import { completeSpec } from '../../model/settings/resolve.ts';
import { writeRecord } from '../../model/state/cluster-record.ts';
import { recordVersion } from '../../model/state/formats.ts';
import { kubeadmRanges } from '../../model/state/kubeadm-ranges.ts';
import { nodeDirectory, ownedDirectoriesOf, sandboxFiles, sandboxOf } from '../../model/state/layout.ts';
import { diskOverlays, pathOnDisk, plainDirectories } from '../../model/state/node-disk.ts';
import type { Installation } from '../../host/package-directory.ts';
import { makePrivate } from '../../host/private-state.ts';
import { listDirectory } from '../../host/proc.ts';
import { removeEmpty, removePath } from '../../host/removal.ts';
import { claimDirectories } from '../../host/state-directory.ts';
import { Toolbox } from '../../host/toolbox.ts';
import { buildImages } from '../../rootfs/build-images.ts';
import { prepareNodeSeeder } from '../../drivers/namespaces/node-seeder.ts';
import { editOnDisk } from '../edit-on-disk.ts';
import { ownRelease } from '../release.ts';
import { migrateDisks } from '../run-migrations.ts';
import { adoptImages } from './adopt-images.ts';
import { conversionPaths, formerPaths, type Conversion } from './conversion.ts';

const isDirectory = (file: string): boolean => lstatSync(file, { throwIfNoEntry: false })?.isDirectory() === true;

async function moveDirectory(from: string, to: string): Promise<void> {
  if (!isDirectory(from)) return;
  makeReadableDirectory(path.dirname(to));
  await rename(from, to);
}

/** The nodes reached the registries of the control plane's container through these files. */
async function removeMirrorFiles(copy: string): Promise<void> {
  const directory = path.join(copy, 'etc/containerd/certs.d');
  for (const registry of listDirectory(directory)) {
    const file = path.join(directory, registry, 'hosts.toml');
    const text = await readFile(file, 'utf8').catch(() => '');
    if (!text.startsWith('# Written by Coxswain.')) continue;
    await rm(file);
    // An empty directory would hide _default.
    await removeEmpty(path.dirname(file));
  }
}

/** Moves the files of a container to where a node has them on its disk. */
export async function arrangeDisk(copy: string, disk: string): Promise<void> {
  for (const file of [formerPaths.containerd, formerPaths.served, '/usr/lib/coxswain']) {
    await removePath(path.join(copy, file));
  }
  await removeMirrorFiles(copy);
  // A directory of the disk hides the mode of the one in the root filesystem.
  for (const directory of ['/tmp', '/var/tmp'].map((name) => path.join(copy, name)).filter(isDirectory)) {
    await chmod(directory, 0o1777);
  }
  const { etc, cni, root } = diskOverlays;
  for (const mountPoint of [...Object.values(plainDirectories), etc.target, cni.target]) {
    await moveDirectory(path.join(copy, mountPoint), pathOnDisk(disk, mountPoint));
  }
  if (isDirectory(path.join(copy, 'root'))) await chmod(path.join(copy, 'root'), 0o700);
  await moveDirectory(path.join(copy, 'root'), pathOnDisk(disk, '/var/lib/root'));
  await moveDirectory(copy, path.join(disk, root.upper));
  // The container's boot wrote that file, for Docker's DNS server.
  await editOnDisk(disk, '/var/lib/kubelet/config.yaml', (config) =>
    config.replace(/^resolvConf: "?\/run\/systemd\/resolve\/resolv\.conf"?\n/m, ''),
  );
}

interface AgentHost extends Installation {
  readonly progress: Progress;
}

/** It reads nothing from the old containers. When it resolves, the cluster would survive a power cut without them. */
export async function adoptNodes(stateDirectory: string, conversion: Conversion, host: AgentHost): Promise<void> {
  const { nodes, containerIds } = conversion;
  const { copies, copiedIds } = conversionPaths(path.dirname(stateDirectory));
  const control = must(nodes.find(isControlPlane), 'the host has found a control plane');
  const root = sandboxOf(stateDirectory);
  const images = await buildImages({ ...host, stateDirectory, caFiles: [] });
  await claimDirectories(stateDirectory, 'sandbox');
  await mkdir(root, { recursive: true });
  await sandboxFiles.hostPort.write(root, apiPort);
  makePrivate(root);

  await host.progress.phase('nodes converted', async (progress) => {
    const warn = (text: string): void => host.progress.note(`Warning: ${text}`);
    const builtInNames = await adoptImages(stateDirectory, copies, nodes, warn);
    await moveDirectory(path.join(copies, control.name, formerPaths.pushed), sandboxFiles.localRegistry.pathIn(root));
    for (const { name } of nodes) await arrangeDisk(path.join(copies, name), nodeDirectory(root, name));
    await migrateDisks(sandboxFiles.nodes.pathIn(root));
    const seeder = { stateDirectory, nodes, runtime: 'containerd', images, builtInNames, progress, warn } as const;
    const seed = await prepareNodeSeeder(seeder);
    for (const node of nodes) await seed(node);

    const ranges = kubeadmRanges(root, control.name);
    const spec = completeSpec(withChanges(conversion.spec, ranges === undefined ? {} : specOfRanges(ranges)));
    await sandboxFiles.nodeList.write(root, nodes);
    await writeRecord(stateDirectory, {
      version: recordVersion,
      ...ownRelease,
      spec,
      isComplete: true,
      needsUpgrade: true,
    });
    await removePath(copies);
    await new Toolbox(stateDirectory).sync(ownedDirectoriesOf(stateDirectory));
    await replaceFile(copiedIds, `${containerIds.join('\n')}\n`);
  });
}
