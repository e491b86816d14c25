import path from 'node:path';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import { Layer } from '../../../pkg/cluster/images/oci/layer.ts';
import { OciLayout } from '../../../pkg/cluster/images/oci/oci-layout.ts';
import { repository, stateDirectory } from './cluster.ts';

/** Writes an OCI layout below `folder` with a runnable image whose file /text contains `text`. */
export async function writeImageLayout(
  folder: string,
  name: string,
  text: string,
  cluster = stateDirectory,
): Promise<string> {
  const [layout, layer] = [new OciLayout(path.join(folder, text)), new Layer()];
  layer.addFile('text', text);
  layer.addCopy('bin/busybox', path.join(cluster, 'cache/rootfs/usr/bin/busybox'), 0o755);
  await layout.addImage([name], { Cmd: ['/bin/busybox', 'sleep', '3600'] }, [await layout.addLayer(layer)]);
  await layout.writeIndex();
  return layout.directory;
}

/** Loads such an image into the cluster, and returns the output of "make load". */
export async function loadImage(folder: string, name: string, text: string): Promise<string> {
  const layout = await writeImageLayout(folder, name, text);
  return mustRun('make', ['-C', repository, '--no-print-directory', 'load', `LOAD=${layout}`]);
}
