import { accessSync, constants } from 'node:fs';

const modes = { read: constants.R_OK, write: constants.W_OK, execute: constants.X_OK };

/** Reports whether a file exists, and this process may use it in this way. */
export function canAccess(file: string, use: keyof typeof modes): boolean {
  try {
    accessSync(file, modes[use]);
    return true;
  } catch {
    return false;
  }
}
