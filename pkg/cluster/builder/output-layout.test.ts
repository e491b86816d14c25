import { readdirSync, statSync } from 'node:fs';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { writeBlob } from '../images/oci/blob-writer.ts';
import { imageName, layoutImages } from '../images/oci/layout-index.ts';
import { OciLayout } from '../images/oci/oci-layout.ts';
import { blobFile, digestOf } from '../images/oci/oci.ts';
import { sampleImage, writeSampleLayout } from '../testing/sample-images.ts';
import { gzipCompression } from './buildah-storage.ts';
import { linkKnownLayers, nameBuiltImage } from './output-layout.ts';

test("a built image uses the cluster's own file of a compressed layer", async () => {
  const cluster = new OciLayout(temporaryDirectory('cluster-layout-'));
  const output = new OciLayout(temporaryDirectory('output-layout-'));
  const base = sampleImage('base');
  const { diffId, digest } = base.layer;
  writeSampleLayout(cluster.directory, { 'docker.io/library/base:1': base });
  const compressed = await linkKnownLayers(output.directory, cluster.directory, [
    { id: 'new', 'diff-digest': digestOf('new') },
    { id: 'base', 'diff-digest': diffId, 'compressed-diff-digest': digest, compression: gzipCompression },
  ]);
  expect(readdirSync(output.blobs)).toEqual([diffId.slice('sha256:'.length)]);

  // Buildah writes the rest.
  const layers = [{ digest: diffId }, { digest: digestOf('new') }];
  const manifest = Buffer.from(JSON.stringify({ config: { digest: digestOf('config') }, layers }));
  await output.writeIndex([await writeBlob(output.blobs, [manifest])]);

  const names = ['docker.io/library/app:dev', 'a.test/app:1'];
  expect(await nameBuiltImage(output.directory, names, compressed)).toBe(digestOf('config'));
  const images = layoutImages(output.directory);
  expect(images.map(imageName)).toEqual(names);
  expect(output.manifest(images[0]?.digest ?? '')?.layers).toEqual([
    { digest, mediaType: 'application/vnd.docker.image.rootfs.diff.tar.gzip' },
    { digest: digestOf('new') },
  ]);
  expect(statSync(blobFile(output.blobs, digest)).ino).toBe(statSync(blobFile(cluster.blobs, digest)).ino);
});
