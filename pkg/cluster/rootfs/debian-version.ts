import path from 'node:path';
import type { DebianFile } from './package-list.ts';

/** Returns the version in a package's file name. It lacks the epoch, which does not change within a Debian release. */
export function packageVersion(file: DebianFile): string {
  return path.basename(file.path, '.deb').split('_')[1] ?? '';
}

/** A tilde sorts before the end of the text, and letters sort before other characters. */
function rank(character: string | undefined): number {
  if (character === undefined) return 0;
  if (character === '~') return -1;
  return character.charCodeAt(0) + (/[A-Za-z]/.test(character) ? 0 : 256);
}

/** Compares the alternating runs of text and of digits. */
function compareParts(a: string, b: string): number {
  const left = [...a.matchAll(/(\D*)(\d*)/g)];
  const right = [...b.matchAll(/(\D*)(\d*)/g)];
  for (let run = 0; run < Math.max(left.length, right.length); run++) {
    const [, leftText = '', leftDigits = ''] = left[run] ?? [];
    const [, rightText = '', rightDigits = ''] = right[run] ?? [];
    for (let at = 0; at < Math.max(leftText.length, rightText.length); at++)
      if (leftText[at] !== rightText[at]) return rank(leftText[at]) - rank(rightText[at]);
    if (Number(leftDigits) !== Number(rightDigits)) return Number(leftDigits) - Number(rightDigits);
  }
  return 0;
}

/** Orders two versions without epochs as dpkg does. The result is negative if `a` is older. */
export function compareVersions(a: string, b: string): number {
  const split = (version: string): readonly string[] => version.split(/-(?=[^-]*$)/);
  const [leftUpstream = '', leftRevision = ''] = split(a);
  const [rightUpstream = '', rightRevision = ''] = split(b);
  return compareParts(leftUpstream, rightUpstream) || compareParts(leftRevision, rightRevision);
}
