import { isAtLeast, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';

/**
 * Matches one entry, which can span lines: a blank line, a comment, or NAME='value' with an optional comment. As in a
 * shell, a name followed by `= ` has an empty value. A name can contain spaces, so `export A` is not `A`.
 */
const lenientEntry =
  /[ \t\r]*(?:#[^\n]*|(?<name>[^\s=#](?:[^\n=]*[^\s=])?)=(?:'(?<value>[^']*)'[ \t\r]*(?:#[^\n]*)?|[ \t][^\n]*))?(?:\n|$)/y;

/** From 1.38 on, a comment needs a space before it, and nothing but a comment may follow `= `. */
const strictEntry =
  /[ \t\r]*(?:#[^\n]*|(?<name>[^\s=#](?:[^\n=]*[^\s=])?)=(?:'(?<value>[^']*)'(?:[ \t]+#[^\n]*|[ \t\r]*)|[ \t]+(?:#[^\n]*|\r)?))?(?:\n|$)/y;

/**
 * Looks up a variable in a shell-compatible env file, where values are single-quoted and not expanded. Returns the
 * first match, or undefined. Throws KubeletError `configError` on a malformed line before the match.
 */
export function envFileValue(text: string, name: string, version: KubernetesVersion): string | undefined {
  const entry = isAtLeast(version, '1.38') ? strictEntry : lenientEntry;
  for (let at = 0; at < text.length; at = entry.lastIndex) {
    entry.lastIndex = at;
    const found = entry.exec(text);
    if (found === null) {
      const line = text.slice(0, at).split('\n').length;
      throw new KubeletError('configError', `line ${line} of the file is not of the form NAME='value'`);
    }
    if (found.groups?.['name'] === name) return (found.groups['value'] ?? '').replaceAll('\r\n', '\n');
  }
  return undefined;
}
