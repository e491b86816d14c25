import { readFileSync } from 'node:fs';
import path from 'node:path';
import {
  sampleImage,
  sampleLayer,
  sampleLayoutFiles,
  tarOf,
} from '../../../../pkg/cluster/images/testing/sample-images.ts';
import { repository } from '../../../support/checkout.ts';
import { busyboxLayers } from '../../../support/registries/mock-registries.ts';
import { filesOfImage } from '../model/places.ts';

/** Returns an OCI archive of busybox with the scripts of this directory. Its file /id holds `build`. */
export function imageArchive(name: string, build: string): Buffer {
  const files: Record<string, string | Buffer> = {};
  for (const script of ['change.sh', 'list.sh', 'serve.sh'])
    files[script] = readFileSync(path.join(import.meta.dirname, script));
  for (const [file, { text }] of Object.entries(filesOfImage)) {
    if (text === undefined) continue;
    files[`own/${file}`] = `${text}\n`;
    files[`image-volume/${file}`] = `${text}\n`;
  }
  const below = [...busyboxLayers(path.join(repository, '.coxswain/cache/layout')), sampleLayer(files)];
  const image = sampleImage(build, { below, config: { Volumes: { '/image-volume': {} } } });
  return tarOf(sampleLayoutFiles({ [`docker.io/library/${name}`]: image }));
}
