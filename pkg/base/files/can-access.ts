import { accessSync, constants } from 'node:fs';

/** Reports whether a file exists, and this process may use it in this way. */
export function canAccess(file: string, use: 'read' | 'execute'): boolean {
  try {
    accessSync(file, use === 'read' ? constants.R_OK : constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
