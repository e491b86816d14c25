import type { ClusterConfiguration } from '../config/kinds.ts';
import { dnsImage, image, ingressImage, pauseImage } from '../config/constants.ts';

const upstreamRepository = 'registry.k8s.io';

/** Images keep their names but for the repository. The default one means the names that the machines' runtimes hold. */
function moved(name: string, repository: string, tag?: string): string {
  const base = name.slice(name.lastIndexOf('/') + 1);
  const renamed = repository === upstreamRepository ? name : `${repository}/${base}`;
  return tag === undefined ? renamed : `${renamed.slice(0, renamed.lastIndexOf(':'))}:${tag}`;
}

/** One image holds every process of the control plane, and those of the add-ons on each node. */
export function controlPlaneImage({ imageRepository }: ClusterConfiguration): string {
  return moved(image, imageRepository);
}

/** Pulled where it runs, not when a cluster is made. */
export function ingressAddonImage({ imageRepository }: ClusterConfiguration): string {
  return moved(ingressImage, imageRepository);
}

export function coreDnsImage({ dns, imageRepository }: ClusterConfiguration): string {
  return moved(dnsImage, dns.imageRepository ?? imageRepository, dns.imageTag);
}

/** An etcd of another image than ours, when the configuration names one. */
export function foreignEtcdImage({ etcd, imageRepository }: ClusterConfiguration): string | undefined {
  const { imageRepository: repository, imageTag } = etcd.local ?? {};
  if (repository === undefined && imageTag === undefined) return undefined;
  return `${repository ?? imageRepository}/etcd:${imageTag ?? '3.6.8-0'}`;
}

export function allImages(cluster: ClusterConfiguration): readonly string[] {
  const etcd = foreignEtcdImage(cluster);
  return [
    controlPlaneImage(cluster),
    ...(cluster.dns.disabled === true ? [] : [coreDnsImage(cluster)]),
    moved(pauseImage, cluster.imageRepository),
    ...(etcd === undefined || cluster.etcd.external !== undefined ? [] : [etcd]),
  ];
}
