// unpack-docker.ts CACHE   Unpacks the Docker Engine that nodes run into CACHE/node-docker, and links it in
// CACHE/../bin.
import { mkdirSync } from 'node:fs';
import path from 'node:path';
import { installDocker } from '../../../pkg/cluster/drivers/namespaces/docker-engine.ts';

const cache = path.resolve(process.argv[2] ?? '');
const bin = path.resolve(cache, '../bin');
mkdirSync(bin, { recursive: true });
const deployDirectory = path.resolve(import.meta.dirname, '../../../deploy');
void installDocker({ deployDirectory, cache, progress: () => undefined }, bin);
