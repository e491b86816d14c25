import type { ClusterConfiguration } from '../config/kinds.ts';
import { versionOf } from '../config/cluster-version.ts';
import { componentImage, dnsImage, ingressImage, pauseImage } from '../config/constants.ts';

const upstreamRepository = 'registry.k8s.io';

/** Replaces the repository of an image. With the default repository, the names of the preloaded images are used. */
function moved(name: string, repository: string, tag?: string): string {
  const base = name.slice(name.lastIndexOf('/') + 1);
  const renamed = repository === upstreamRepository ? name : `${repository}/${base}`;
  return tag === undefined ? renamed : `${renamed.slice(0, renamed.lastIndexOf(':'))}:${tag}`;
}

/** One image contains all control plane components and the add-ons that run on every node. */
export function controlPlaneImage(cluster: ClusterConfiguration): string {
  return moved(componentImage(versionOf(cluster)), cluster.imageRepository);
}

/** This image is pulled on demand, not when the cluster is created. */
export function ingressAddonImage({ imageRepository }: ClusterConfiguration): string {
  return moved(ingressImage, imageRepository);
}

export function coreDnsImage({ dns, imageRepository }: ClusterConfiguration): string {
  return moved(dnsImage, dns.imageRepository ?? imageRepository, dns.imageTag);
}

/** Returns the etcd image if the configuration overrides ours. */
export function customEtcdImage({ etcd, imageRepository }: ClusterConfiguration): string | undefined {
  const { imageRepository: repository, imageTag } = etcd.local ?? {};
  if (repository === undefined && imageTag === undefined) return undefined;
  return `${repository ?? imageRepository}/etcd:${imageTag ?? '3.6.8-0'}`;
}

export function allImages(cluster: ClusterConfiguration): readonly string[] {
  const etcd = customEtcdImage(cluster);
  return [
    controlPlaneImage(cluster),
    ...(cluster.dns.disabled === true ? [] : [coreDnsImage(cluster)]),
    moved(pauseImage, cluster.imageRepository),
    ...(etcd === undefined || cluster.etcd.external !== undefined ? [] : [etcd]),
  ];
}
