import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { attempt } from '../../../base/errors.ts';
import { imageName, isLoadedImage, layoutImages, loadedNames, type LayoutImage } from '../oci/layout-index.ts';
import { blobFile, parseOciManifest } from '../oci/oci.ts';
import { pathOnDisk } from '../../model/state/node-disk.ts';

/** Where a kubelet looks for the result of `nodeImageSettings`, below /etc. */
export const nodeImageSettingsFile = 'coxswain/images.json';

/**
 * Returns a test for the built-in images of a layout: those that Coxswain builds under the name of a public image. The
 * cluster's own components are not among them, because they exist in no registry.
 */
export function builtInTest(layout: string): (image: LayoutImage) => boolean {
  const loaded = loadedNames(layout);
  return (image) =>
    /^docker\.io\/library\/(nginx|busybox):|^registry\.k8s\.io\/coredns\/coredns:v[\d.]+$/.test(imageName(image)) &&
    !isLoadedImage(image) &&
    loaded?.has(imageName(image)) !== true;
}

export interface NodeImageOptions {
  readonly layout: string;
  /** Whether the cluster contacts no registry. */
  readonly offline: boolean;
  /** The endpoint from which the kubelet gets the host's registry credentials, and the keys for it. */
  readonly credentials?:
    | { readonly url: string; readonly key: string; readonly encryptionKey?: string | undefined }
    | undefined;
  /** The path of deploy/node/copy-layers.sh, on a node that shares layers with others. */
  readonly copyLayers?: string;
  /** The file's current content. A node keeps the images of the release that created it. */
  readonly previous?: string | undefined;
}

/** The part of the settings that a later boot keeps. */
type StoredSettings = { readonly builtIn?: Readonly<Record<string, readonly string[]>> } | null;

/** Returns the text that tells a kubelet which of its node's images are built in. pkg/kubelet/images reads it. */
export function nodeImageSettings({
  layout,
  offline,
  credentials,
  copyLayers,
  previous = '',
}: NodeImageOptions): string {
  const builtIn = { ...attempt(() => JSON.parse(previous) as StoredSettings)?.builtIn };
  for (const image of layoutImages(layout).filter(builtInTest(layout))) {
    const manifest = parseOciManifest(readFileSync(blobFile(path.join(layout, 'blobs/sha256'), image.digest), 'utf8'));
    const [name, id] = [imageName(image), manifest?.config?.digest];
    if (id !== undefined) builtIn[name] = [...new Set([...(builtIn[name] ?? []), id])];
  }
  return JSON.stringify({ offline, builtIn, credentials, copyLayers });
}

/** Returns the IDs that each built-in name has had on a node. An upgrade adds to them. */
export function builtInIdsOnNode(nodeDirectory: string): Readonly<Record<string, readonly string[]>> {
  const file = pathOnDisk(nodeDirectory, `/etc/${nodeImageSettingsFile}`);
  return { ...attempt(() => JSON.parse(readFileSync(file, 'utf8')) as StoredSettings)?.builtIn };
}

/** Whether an image runs a part of the cluster itself. */
export function isComponentImage(name: string): boolean {
  return /^(docker\.io\/library\/coxswain(-ingress)?|registry\.k8s\.io\/(coredns\/coredns|pause)):/.test(name);
}

/** Whether Coxswain has built this component. A user can load another image under its name. */
export function isBuiltComponent(image: LayoutImage): boolean {
  return isComponentImage(imageName(image)) && !isLoadedImage(image);
}

/** Each layer that rootfs/component-images.ts builds with Node.js or above it has one of these. */
const componentPaths = ['usr/lib/coxswain', 'usr/local/lib/coxswain', 'usr/local/bin/run-haproxy'];

/**
 * Whether an unpacked layer has the cluster's own programs. Its files stay hard links to those of the root filesystem,
 * so that all components share the memory of one Node.js.
 */
export function isComponentLayer(directory: string): boolean {
  return componentPaths.some((name) => existsSync(path.join(directory, name)));
}

/** Whether Coxswain builds images of this name. */
export function isPackagedImage(name: string): boolean {
  return isComponentImage(name) || /^docker\.io\/library\/(busybox|nginx):/.test(name);
}
