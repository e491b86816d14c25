import path from 'node:path';

/** The objects of a checkpoint are in a file with its name and this extension. */
export const checkpointExtension = '.jsonl.gz';

export function checkpointNames(files: readonly string[]): readonly string[] {
  return files
    .filter((file) => file.endsWith(checkpointExtension))
    .map((file) => path.basename(file, checkpointExtension));
}
