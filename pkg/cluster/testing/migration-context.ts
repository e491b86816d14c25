import type { MigrationContext } from '../migrations/migration.ts';
import { quietHost } from './fake-backend.ts';

/** Returns what one migration needs in order to run on its own. */
export function migrationContext(stateDirectory: string): MigrationContext {
  const host = quietHost(() => Promise.reject(new Error('a migration needs no back end')));
  return { ...host, stateDirectory, spec: undefined, requested: {} };
}
