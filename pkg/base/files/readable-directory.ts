import { chmodSync, existsSync, mkdirSync } from 'node:fs';
import path from 'node:path';

/** Creates a directory and its missing parents with the mode 755, whatever the umask is. */
export function makeReadableDirectory(directory: string): void {
  if (existsSync(directory)) return;
  makeReadableDirectory(path.dirname(directory));
  mkdirSync(directory, { recursive: true });
  chmodSync(directory, 0o755);
}
