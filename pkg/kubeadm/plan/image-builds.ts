/** The tags of Coxswain's images end with the hash of their build. A user can give an add-on another project's image. */
import { buildSuffix } from '../config/constants.ts';

const ownImage = /(\/(?:coxswain|coxswain-ingress|coredns):[\w.]+)-[0-9a-f]{10}\b/g;

/** Replaces each image of Coxswain in a text with that of this build. */
export function withThisBuild(text: string): string {
  return text.replace(ownImage, `$1${buildSuffix}`);
}

export function isOfOtherBuild(image: string): boolean {
  return withThisBuild(image) !== image;
}

export function isOfThisBuild(image: string): boolean {
  return image.search(ownImage) >= 0 && !isOfOtherBuild(image);
}
