/** Upstream's programs, and the images that kubeadm expects them in. */
import { existsSync } from 'node:fs';
import { rename } from 'node:fs/promises';
import path from 'node:path';
import { removePath } from '../../../../pkg/cluster/host/removal.ts';
import { mustRun } from '../../../../pkg/cluster/host/run-command.ts';
import { Layer } from '../../../../pkg/cluster/images/oci/layer.ts';
import { imageName } from '../../../../pkg/cluster/images/oci/layout-index.ts';
import { OciLayout } from '../../../../pkg/cluster/images/oci/oci-layout.ts';
import { pathVariable } from '../../../../pkg/cluster/rootfs/image-build.ts';
import { cacheFiles } from '../../../../pkg/cluster/model/state/layout.ts';
import { repository } from '../../../support/checkout.ts';

export const upstreamDirectory = path.join(repository, '.cache/bench-upstream');
const environment = path.join(upstreamDirectory, 'programs');

/** These are the versions that fetch-programs.sh provides. */
export const upstreamTags = { kubernetes: 'v1.34.3', etcd: '3.5.16-0', coredns: 'v1.8.4' } as const;

const imageNames: Readonly<Record<string, string>> = {
  'kube-apiserver': `registry.k8s.io/kube-apiserver:${upstreamTags.kubernetes}`,
  'kube-controller-manager': `registry.k8s.io/kube-controller-manager:${upstreamTags.kubernetes}`,
  'kube-scheduler': `registry.k8s.io/kube-scheduler:${upstreamTags.kubernetes}`,
  'kube-proxy': `registry.k8s.io/kube-proxy:${upstreamTags.kubernetes}`,
  etcd: `registry.k8s.io/etcd:${upstreamTags.etcd}`,
  coredns: `registry.k8s.io/coredns/coredns:${upstreamTags.coredns}`,
};

export function upstreamProgram(name: string): string {
  return path.join(environment, 'bin', name);
}

export async function fetchPrograms(): Promise<void> {
  await mustRun(path.join(import.meta.dirname, 'fetch-programs.sh'), [environment]);
}

/**
 * Returns an OCI layout with upstream's components, and with pause, nginx and busybox from `cache`. Each component's
 * image is its program on Coxswain's base layer, which has the C library and iptables.
 */
export async function provideImages(cache: string): Promise<string> {
  const directory = path.join(upstreamDirectory, 'image-layout');
  if (existsSync(directory)) return directory;
  const layout = new OciLayout(`${directory}.new`);
  await removePath(layout.directory);
  await mustRun('cp', ['-al', cacheFiles.layout.pathIn(cache), layout.directory]);
  await layout.removeRefs((image) => !/\/(pause|nginx|busybox):/.test(imageName(image)));
  const base = await layout.addLayerFile(cacheFiles.baseLayer.pathIn(cache));
  for (const [program, name] of Object.entries(imageNames)) {
    const layer = new Layer();
    layer.addCopy(`usr/local/bin/${program}`, upstreamProgram(program), 0o755);
    const config = { Entrypoint: [`/usr/local/bin/${program}`], Env: [pathVariable] };
    await layout.addImage([name], config, [base, await layout.addLayer(layer)]);
  }
  await layout.writeIndex();
  await rename(layout.directory, directory);
  return directory;
}
