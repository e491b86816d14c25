import path from 'node:path';

/**
 * Reports whether the text contains the absolute path of the directory, or of something in it. A top-level directory
 * such as `/app` never counts, because examples use such paths inside containers.
 */
export function mentionsHostDirectory(text: string, directory: string): boolean {
  if (path.dirname(directory) === '/') {
    return false;
  }
  for (let start = text.indexOf(directory); start >= 0; start = text.indexOf(directory, start + 1)) {
    const before = text.charAt(start - 1);
    const after = text.slice(start + directory.length);
    const isPartOfAnotherPath = /[\w.]/.test(before) || /^\.?[\w-]/.test(after);
    if (!isPartOfAnotherPath) {
      return true;
    }
  }
  return false;
}
