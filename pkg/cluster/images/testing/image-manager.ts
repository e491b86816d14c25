import path from 'node:path';
import { imagePlaces } from '../store/cluster-images.ts';
import { ImageManager, type ImageHost } from '../image-manager.ts';

/** Returns the image commands of a cluster that has this layout, and no nodes yet. */
export function managerWithoutNodes(layout: string, changes: Partial<ImageHost> = {}): ImageManager {
  return new ImageManager({
    places: { ...imagePlaces(path.dirname(layout)), layout },
    nodes: [],
    run: () => Promise.reject(new Error('there is no sandbox')),
    listUsers: () => Promise.reject(new Error('there is no API server')),
    env: process.env,
    ...changes,
  });
}
