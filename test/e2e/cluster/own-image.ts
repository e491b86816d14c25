import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import { repository } from './cluster.ts';

const images = path.join(repository, 'deploy/images');

/** An OCI layout below `folder` with an image that has a text of its own, and runs. */
async function layoutOf(folder: string, name: string, text: string): Promise<string> {
  const [layout, root, config] = [path.join(folder, text), path.join(folder, 'root'), path.join(folder, 'config.json')];
  mkdirSync(path.join(root, 'bin'), { recursive: true });
  writeFileSync(path.join(root, 'text'), text);
  const packed = path.join(repository, '.coxswain/cache/debs/trixie');
  const unpack = 'dpkg-deb --fsys-tarfile "$0"/busybox-static*.deb | tar -xO --wildcards "*bin/busybox" > "$1"';
  const program = path.join(root, 'bin/busybox');
  await mustRun('bash', ['-euo', 'pipefail', '-c', `${unpack}; chmod 755 "$1"`, packed, program]);
  writeFileSync(config, '{"Cmd":["/bin/busybox","sleep","3600"]}');
  await mustRun(path.join(images, 'add-image.sh'), [layout, config, root, '--', name]);
  await mustRun(path.join(images, 'write-index.sh'), [layout]);
  return layout;
}

/** Brings such an image into the cluster, and returns what "make image" says. */
export async function loadImage(folder: string, name: string, text: string): Promise<string> {
  const layout = await layoutOf(folder, name, text);
  return mustRun('make', ['-C', repository, '--no-print-directory', 'image', `LOAD=${layout}`]);
}
