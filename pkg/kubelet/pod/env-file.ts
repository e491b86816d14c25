import { KubeletError } from '../contracts/kubelet-error.ts';

/**
 * Matches one entry, which can span lines: a blank line, a comment, or NAME='value' with an optional comment. As in a
 * shell, a name followed by `= ` has an empty value. A name can contain spaces, so `export A` is not `A`.
 */
const entry =
  /[ \t\r]*(?:#[^\n]*|(?<name>[^\s=#](?:[^\n=]*[^\s=])?)=(?:'(?<value>[^']*)'[ \t\r]*(?:#[^\n]*)?|[ \t][^\n]*))?(?:\n|$)/y;

/**
 * Looks up a variable in a shell-compatible env file, where values are single-quoted and not expanded. Returns the
 * first match, or undefined. Throws KubeletError `configError` on a malformed line before the match.
 */
export function envFileValue(text: string, name: string): string | undefined {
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
